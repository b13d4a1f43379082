// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Predicate;

/**
 * Drives one source task. {@link #bring} runs the same sequence of calls as the broker. The
 * individual steps are available for tests that stop between them.
 */
public final class SourceRun implements AutoCloseable {
    private final SourceHarness harness;
    private final SourceTask task;
    private boolean started;
    private int mostAtOnce;
    private @Nullable Exception failure;

    SourceRun(SourceHarness harness, SourceTask task) {
        this.harness = harness;
        this.task = task;
    }

    /** Starts the task at the committed positions. */
    public void start() throws Exception {
        harness.call(
                "start",
                () -> {
                    task.start(harness.positions());
                    return true;
                });
        started = true;
    }

    /**
     * Polls the task for records without committing them. If there are none, commits the positions
     * that the task reports. Throws at a gap, unless errors are tolerated.
     */
    public List<SourceRecord> poll() throws Exception {
        List<SourceRecord> records = harness.call("poll", task::poll);
        for (InputGap gap : harness.call("gaps", task::gaps)) {
            if (!harness.settings().text("errors.tolerance").equals("all")) {
                throw gap.refusal();
            }
        }
        if (records.isEmpty()) {
            harness.call("positions", task::positions).forEach(harness::commit);
            harness.call("removedPartitions", task::removedPartitions).forEach(harness::remove);
        }
        return records;
    }

    /** Returns the task's warnings. */
    public List<String> warnings() throws Exception {
        return harness.call("warnings", task::warnings);
    }

    /** Commits the records to their topics together with their positions. */
    public void commit(List<SourceRecord> records) {
        harness.commit(records);
    }

    /** Notifies the task that the records are committed. */
    public void committed(List<SourceRecord> records) throws Exception {
        harness.call(
                "committed",
                () -> {
                    task.committed(records);
                    return true;
                });
    }

    /**
     * Polls and commits records, as the broker does, until the committed records satisfy the
     * predicate. After a retriable failure, it calls {@link SourceTask#stop} and {@link
     * SourceTask#start} and retries.
     */
    public void bring(Predicate<List<SourceRecord>> enough) throws Exception {
        harness.await(
                () -> {
                    bringSome();
                    return enough.test(harness.records());
                },
                () ->
                        "the source has delivered only "
                                + harness.records().size()
                                + " records; last failure: "
                                + failure);
    }

    private void bringSome() throws Exception {
        try {
            if (!started) {
                start();
            }
            List<SourceRecord> records = poll();
            while (!records.isEmpty()) {
                mostAtOnce = Math.max(mostAtOnce, records.size());
                commit(records);
                committed(records);
                records = poll();
            }
        } catch (Exception again) {
            if (!TaskHarness.retriable(again)) {
                throw again;
            }
            failure = again;
            stop();
        }
    }

    /** Returns the maximum number of records that one poll returned during {@link #bring}. */
    int mostAtOnce() {
        return mostAtOnce;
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
