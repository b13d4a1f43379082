// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.TaskStatus;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkConnector;

import org.jspecify.annotations.Nullable;

/** Runs one task of a sink. */
final class SinkRunner implements TaskRunner {
    private final TaskGroup group;
    private final int index;
    private final SinkConnector connector;
    private final TaskThread thread;
    private final @Nullable DeadLetterWriter letters;
    private final SinkProgress progress;

    SinkRunner(TaskGroup group, int index, SinkConnector connector) {
        this.group = group;
        this.index = index;
        this.connector = connector;
        this.thread = group.thread(index);
        this.letters = DeadLetterWriter.of(group, index);
        TaskCounts counts = group.counts(index);
        this.progress =
                new SinkProgress(
                        counts,
                        new RejectedRecords(letters, group, counts),
                        new SinkBacklog(
                                group.definition().name(),
                                group.backend(),
                                new GapPolicy(group, counts::overtaken)));
        group.showLag(index, progress::lag);
    }

    @Override
    public void start() {
        thread.start(
                () ->
                        new SinkWork(
                                group, connector, group.context(index), thread, letters, progress));
    }

    @Override
    public TaskThread thread() {
        return thread;
    }

    @Override
    public void replay() {
        if (letters == null) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "connector "
                            + group.definition().name()
                            + " keeps no dead letters: its errors.deadletterqueue.topic.name is"
                            + " not set");
        }
        progress.replay(new Replay(letters.topic()));
        thread.wake();
    }

    @Override
    public TaskStatus status() {
        ConnectorStatus.State state = thread.state(); // First, so that FAILED has its error.
        String error = thread.lastError();
        return new TaskStatus(
                index,
                null,
                state,
                thread.attempts(),
                error.isEmpty() ? progress.notice() : error,
                progress.counts().written(),
                progress.counts().rejected(),
                progress.counts().counters(),
                progress.rejected().newest(),
                progress.partitionLags());
    }

    /** Returns true if the status has positions that only the broker's notes support. */
    boolean estimatesPositions() {
        return !progress.hasConnected() && !progress.partitionLags().isEmpty();
    }
}
