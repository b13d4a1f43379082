// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.Rejections;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Drives one sink task. {@link #finish} runs the same sequence of calls as the broker. The
 * individual steps are available for tests that stop between them.
 */
public final class SinkRun implements AutoCloseable {
    private static final int BATCH = 500;

    private final SinkHarness harness;
    private final SinkTask task;
    private final List<RejectedRecord> rejected = new ArrayList<>();
    private final Map<SinkPartition, Long> next = new HashMap<>();
    private final Map<SinkPartition, Long> safe = new HashMap<>();
    private boolean started;
    private @Nullable Exception failure;

    SinkRun(SinkHarness harness, SinkTask task) {
        this.harness = harness;
        this.task = task;
    }

    /**
     * Starts the task.
     *
     * @return the next offset of each partition from which records were delivered before
     */
    public Map<SinkPartition, Long> start() throws Exception {
        Map<SinkPartition, Long> answered =
                harness.call("start", () -> task.start(harness.partitions()));
        Map<SinkPartition, Long> from = harness.startPositions(answered);
        next.clear();
        next.putAll(from);
        safe.clear();
        safe.putAll(from);
        started = true;
        return from;
    }

    /**
     * Passes up to {@code most} further records to the task. Returns false if there are none left.
     */
    public boolean put(int most) throws Exception {
        return put(most, rejected::addAll);
    }

    /** Passes further records to the task, with a custom handler for rejected records. */
    public boolean put(int most, Rejections rejections) throws Exception {
        var records = new ArrayList<SinkRecord>();
        var behind = new HashMap<>(next);
        for (SinkPartition partition : harness.partitions()) {
            for (SinkRecord record : harness.records(partition)) {
                if (records.size() < most && record.offset() >= next.getOrDefault(partition, 0L)) {
                    records.add(record);
                    behind.put(partition, record.offset() + 1);
                }
            }
        }
        if (records.isEmpty()) {
            return false;
        }
        try {
            harness.call(
                    "put",
                    () -> {
                        task.put(List.copyOf(records), rejections);
                        return true;
                    });
        } catch (PartialWriteException partial) {
            commitWritten(
                    records.subList(0, Math.max(0, records.indexOf(partial.firstUnwritten()))));
            throw partial;
        }
        next.putAll(behind);
        return true;
    }

    /** Commits the written start of a failed batch, so that a retry does not repeat it. */
    private void commitWritten(List<SinkRecord> written) {
        for (SinkRecord record : written) {
            next.put(new SinkPartition(record.topic(), record.partition()), record.offset() + 1);
        }
        safe.putAll(next);
        commit();
    }

    /** Flushes the task and records the positions that it reports as durable. */
    public void flush() throws Exception {
        Map<SinkPartition, Long> answer = harness.call("flush", task::flush);
        safe.putAll(answer == null ? next : answer);
    }

    /**
     * Commits the positions from the last {@link #flush}, as the broker does for sinks that do not
     * store their own.
     */
    public void commit() {
        harness.commit(safe);
    }

    /** Returns the number of records that were passed to the task but are not yet durable. */
    public long unsafe() {
        return harness.partitions().stream()
                .flatMap(partition -> harness.records(partition).stream())
                .filter(it -> it.offset() < position(next, it) && it.offset() >= position(safe, it))
                .count();
    }

    private static long position(Map<SinkPartition, Long> positions, SinkRecord record) {
        return positions.getOrDefault(new SinkPartition(record.topic(), record.partition()), 0L);
    }

    /**
     * Delivers all remaining records of the topic, as the broker does. After a retriable failure,
     * it calls {@link SinkTask#stop} and {@link SinkTask#start} and retries.
     */
    public void finish() throws Exception {
        harness.await(
                this::carried,
                () -> unsafe() + " records are not yet durable; last failure: " + failure);
    }

    private boolean carried() throws Exception {
        try {
            if (!started) {
                start();
            }
            boolean more = true;
            while (more) {
                more = put(BATCH);
                flush();
                commit();
            }
            return unsafe() == 0;
        } catch (Exception again) {
            if (!TaskHarness.retriable(again)) {
                throw again;
            }
            failure = again;
            stop();
            return false;
        }
    }

    /** Returns the records that the task has rejected. */
    public List<RejectedRecord> rejected() {
        return List.copyOf(rejected);
    }

    /** Returns the task, for infrequent calls that this class has no method for. */
    SinkTask task() {
        return task;
    }

    /** Stops the task. It can be started again. */
    public void stop() throws Exception {
        started = false;
        harness.call(
                "stop",
                () -> {
                    task.stop();
                    return true;
                });
    }

    /** Stops and closes the task. */
    @Override
    public void close() throws Exception {
        stop();
        harness.call(
                "close",
                () -> {
                    task.close();
                    return true;
                });
    }
}
