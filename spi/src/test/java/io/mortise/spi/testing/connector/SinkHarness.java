// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Simulates the broker for a sink: holds a topic in memory and delivers it to sink tasks. */
public final class SinkHarness extends TaskHarness {
    private final SinkConnector connector;
    private final String topic;
    private final Map<SinkPartition, List<SinkRecord>> partitions = new HashMap<>();

    /** The committed positions, which the broker stores for sinks that do not store their own. */
    private final Map<SinkPartition, Long> positions = new HashMap<>();

    /**
     * Creates a harness with an empty topic of two partitions.
     *
     * @param name the name of the connector; use a new name for a connector that starts from
     *     scratch
     * @param settings the settings as a user would write them; defaults are added
     */
    public SinkHarness(
            SinkConnector connector, String name, Map<String, String> settings, String topic) {
        super(connector, name, settings);
        this.connector = connector;
        this.topic = topic;
        for (int i = 0; i < 2; i++) {
            partitions.put(new SinkPartition(topic, i), new ArrayList<>());
        }
    }

    /**
     * Adds a record to the topic.
     *
     * @param offset must be greater than all earlier offsets in the partition
     */
    public void append(int partition, long offset, @Nullable String key, byte @Nullable [] value) {
        records(new SinkPartition(topic, partition))
                .add(
                        new SinkRecord(
                                topic,
                                topic,
                                partition,
                                offset,
                                System.currentTimeMillis(),
                                key == null ? null : key.getBytes(UTF_8),
                                value,
                                List.of()));
    }

    /** Adds a record with its own timestamp, binary key or headers. */
    public void append(SinkRecord record) {
        records(new SinkPartition(record.topic(), record.partition())).add(record);
    }

    /** Removes the records from an offset on in all partitions, as a restore of the broker does. */
    public void truncate(long offset) {
        partitions.values().forEach(records -> records.removeIf(it -> it.offset() >= offset));
        positions.replaceAll((_, next) -> Math.min(next, offset));
    }

    /** Creates a task without starting it. */
    public SinkRun task() throws Exception {
        return new SinkRun(this, call("task", () -> connector.task(context())));
    }

    @Override
    List<String> topics() {
        return List.of(topic);
    }

    List<SinkPartition> partitions() {
        return partitions.keySet().stream()
                .sorted((a, b) -> Integer.compare(a.partition(), b.partition()))
                .toList();
    }

    List<SinkRecord> records(SinkPartition partition) {
        List<SinkRecord> records = partitions.get(partition);
        if (records == null) {
            throw new IllegalArgumentException("unknown partition " + partition);
        }
        return records;
    }

    /**
     * Returns the positions at which delivery starts: those returned by the task if the connector
     * stores positions, and otherwise the broker's committed positions.
     */
    Map<SinkPartition, Long> startPositions(Map<SinkPartition, Long> answered) {
        return connector.keepsPositions(settings()) ? answered : Map.copyOf(positions);
    }

    void commit(Map<SinkPartition, Long> safe) {
        positions.putAll(safe);
    }
}
