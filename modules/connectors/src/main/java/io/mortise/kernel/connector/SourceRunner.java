// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.kernel.connector.ConnectorStatus.TaskStatus;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.SourceConnector;

import java.util.List;
import java.util.function.Supplier;

/** Runs one task of a source. */
final class SourceRunner implements TaskRunner {
    private static final int WARNINGS_SHOWN = 5;

    private final TaskGroup group;
    private final int index;
    private final SourceConnector connector;
    private final TaskThread thread;
    private final TaskCounts counts;
    private final RejectedRecords rejected;

    /** Stays until the task is restarted, and raises no alarm. */
    private volatile String retentionWarning = "";

    /** Only a link knows its lag. */
    private volatile Supplier<List<PartitionLag>> lag = List::of;

    SourceRunner(TaskGroup group, int index, SourceConnector connector) {
        this.group = group;
        this.index = index;
        this.connector = connector;
        this.thread = group.thread(index);
        this.counts = group.counts(index);
        this.rejected = new RejectedRecords(DeadLetterWriter.of(group, index), group, counts);
    }

    @Override
    public void start() {
        if (connector instanceof LinkConnector link) {
            thread.start(() -> open(link));
            return;
        }
        thread.start(
                () ->
                        new SourceWork(
                                group,
                                connector,
                                group.context(index),
                                thread,
                                counts,
                                rejected,
                                warning -> retentionWarning = warning));
    }

    private TaskThread.Work open(LinkConnector link) throws InterruptedException {
        // A link runs on the active node.
        LinkTasks.Copy work =
                ((LocalBackend) group.backend())
                        .links()
                        .open(group, link, group.context(index), thread, counts);
        lag = work::lag;
        group.showLag(
                index,
                () ->
                        work.knowsLag()
                                ? (double) work.lag().stream().mapToLong(PartitionLag::lag).sum()
                                : Double.NaN);
        return work;
    }

    @Override
    public TaskThread thread() {
        return thread;
    }

    @Override
    public void replay() {
        throw new RefusedException(
                Reason.UNSUPPORTED,
                "connector "
                        + group.definition().name()
                        + " is a source, and only sinks can replay dead letters");
    }

    @Override
    public TaskStatus status() {
        return new TaskStatus(
                index,
                null,
                thread.state(),
                thread.attempts(),
                errorOrWarnings(),
                counts.written(),
                counts.rejected(),
                counts.counters(),
                rejected.newest(),
                lag.get());
    }

    private String errorOrWarnings() {
        String error = thread.lastError();
        if (!error.isEmpty()) {
            return error;
        }
        List<String> warnings = thread.warnings();
        if (warnings.isEmpty()) {
            return retentionWarning;
        }
        int more = warnings.size() - WARNINGS_SHOWN;
        return more <= 0
                ? String.join(". ", warnings)
                : String.join(". ", warnings.subList(0, WARNINGS_SHOWN))
                        + ". 'mortise status' shows "
                        + more
                        + " more";
    }
}
