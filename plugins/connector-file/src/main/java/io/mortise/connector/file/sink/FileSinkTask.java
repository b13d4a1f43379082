// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.sink;

import io.mortise.connector.file.mapping.LineWriter;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Appends records to files, and commits each partition's lines together with its position. */
public final class FileSinkTask implements SinkTask {
    private final TaskContext context;
    private final Path folder;
    private final boolean tolerant;
    private final LineWriter writer;
    private final Map<SinkPartition, PartitionFiles> partitions = new HashMap<>();

    public FileSinkTask(TaskContext context, Path folder) {
        this.context = context;
        this.folder = folder;
        this.tolerant = context.settings().text("errors.tolerance").equals("all");
        this.writer = new LineWriter(context.settings());
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> asked) throws RetriableException {
        Map<SinkPartition, Long> positions = new HashMap<>();
        try {
            PositionFile.claim(folder, context);
            for (SinkPartition partition : PositionFile.known(folder, context.connector())) {
                positions.put(partition, files(partition).next());
            }
            for (SinkPartition partition : asked) {
                files(partition).take();
            }
        } catch (IOException e) {
            throw away(e);
        }
        return positions;
    }

    private PartitionFiles files(SinkPartition partition) throws IOException {
        PartitionFiles known = partitions.get(partition);
        if (known == null) {
            known = new PartitionFiles(context, folder, partition, writer);
            partitions.put(partition, known);
        }
        return known;
    }

    private RetriableException away(IOException e) {
        return new RetriableException("cannot write in " + folder + ": " + e, e);
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections)
            throws RetriableException, RejectedRecordException {
        Map<SinkPartition, List<Line>> lines = new LinkedHashMap<>();
        List<RejectedRecord> rejected = new ArrayList<>();
        @Nullable RejectedRecord stop = null;
        for (SinkRecord record : records) {
            byte[] line = new byte[0];
            try {
                line = writer.line(record.value());
            } catch (IllegalArgumentException invalid) {
                var refused = new RejectedRecord(record, String.valueOf(invalid.getMessage()));
                if (!tolerant) {
                    stop = refused;
                    break;
                }
                rejected.add(refused);
            }
            lines.computeIfAbsent(
                            new SinkPartition(record.topic(), record.partition()),
                            key -> new ArrayList<>())
                    .add(new Line(record.origin(), record.offset(), line));
        }
        if (!rejected.isEmpty()) {
            rejections.add(rejected); // must precede the commit of their positions
        }
        try {
            for (Map.Entry<SinkPartition, List<Line>> each : lines.entrySet()) {
                files(each.getKey()).append(each.getValue());
            }
        } catch (IOException e) {
            throw away(e);
        }
        if (stop != null) {
            throw new RejectedRecordException(stop);
        }
    }

    @Override
    public void moveTo(Map<SinkPartition, Long> positions) throws IOException {
        for (Map.Entry<SinkPartition, Long> each : positions.entrySet()) {
            files(each.getKey()).moveTo(each.getValue());
        }
    }

    @Override
    public void stop() {
        partitions.clear(); // no file stays open between calls
    }

    @Override
    public void close() {
        stop();
    }

    /**
     * The output line of a record.
     *
     * @param topic the topic that the record originates from
     * @param bytes the line; empty if the record was rejected and only advances the position
     */
    @SuppressWarnings("ArrayRecordComponent") // handed through, never compared
    record Line(String topic, long offset, byte[] bytes) {}
}
