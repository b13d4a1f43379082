// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A task of a {@link ProcessorConnector} that handles one record at a time. It applies {@code
 * errors.tolerance} to the records that {@link #process} rejects.
 */
@ConsumerType
public abstract class RecordProcessor implements SinkTask {
    private final boolean tolerant;

    protected RecordProcessor(TaskContext context) {
        this.tolerant = context.settings().text("errors.tolerance").equals("all");
    }

    /**
     * Processes one record.
     *
     * @throws IllegalArgumentException to reject the record, before it has had any effect
     */
    protected abstract void process(SinkRecord record) throws Exception;

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
        return Map.of();
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        List<RejectedRecord> rejected = new ArrayList<>();
        for (SinkRecord record : records) {
            try {
                process(record);
            } catch (IllegalArgumentException e) {
                var invalid = new RejectedRecord(record, String.valueOf(e.getMessage()));
                if (!tolerant) {
                    throw new RejectedRecordException(invalid);
                }
                rejected.add(invalid);
            } catch (PartialWriteException e) {
                report(rejected, rejections); // The broker commits their positions.
                throw e;
            }
        }
        report(rejected, rejections);
    }

    private static void report(List<RejectedRecord> rejected, Rejections rejections) {
        if (!rejected.isEmpty()) {
            rejections.add(rejected);
        }
    }

    @Override
    public void stop() {}

    @Override
    public void close() {}
}
