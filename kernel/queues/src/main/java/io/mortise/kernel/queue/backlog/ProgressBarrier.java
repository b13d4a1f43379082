// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.read.TruncationDetector;
import io.mortise.kernel.queue.core.QueueState;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Waits until a queue has read its partitions up to given offsets, so that it knows which of the
 * earlier records belong to it. Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class ProgressBarrier implements Runnable {
    private static final long PAUSE_NANOS = 1_000_000L;

    private final QueueState queue;
    private final Map<Backlog, Goal> goals = new HashMap<>(4);
    private final List<Runnable> then = new ArrayList<>(1);

    /** A target offset, which is lowered if the log is truncated before it. */
    private static final class Goal {
        final TruncationDetector cuts;
        long offset;

        Goal(TruncationDetector cuts, long offset) {
            this.cuts = cuts;
            this.offset = offset;
        }
    }

    public ProgressBarrier(QueueState queue) {
        this.queue = queue;
    }

    /** Adds a target offset for a partition, unless the queue has already reached it. */
    public void at(Backlog backlog, long offset) {
        Feed feed = backlog.progress().feed();
        if (feed != null && backlog.progress().looked() < offset) {
            goals.put(backlog, new Goal(new TruncationDetector(feed.partition()), offset));
        }
    }

    /** Adds a task to run when all targets are reached. Tasks run in the order of these calls. */
    public void then(Runnable task) {
        then.add(task);
    }

    /** Returns the target offset for a partition, or 0 if it has been reached. */
    public long until(Backlog backlog) {
        Goal goal = goals.get(backlog);
        return goal == null ? 0 : goal.offset;
    }

    /** Runs the tasks if all targets are reached; otherwise checks again after a pause. */
    @Override
    public void run() {
        // Running one feed runs all feeds of the queue's executor.
        goals.keySet().stream()
                .map(it -> it.progress().feed())
                .filter(Objects::nonNull)
                .findAny()
                .ifPresent(Feed::run);
        goals.entrySet().removeIf(each -> reached(each.getKey(), each.getValue()));
        if (goals.isEmpty() || queue.ended()) {
            then.forEach(Runnable::run);
        } else {
            queue.executor().later(this, PAUSE_NANOS);
        }
    }

    private static boolean reached(Backlog backlog, Goal goal) {
        goal.offset = Math.min(goal.offset, goal.cuts.cut());
        Feed feed = backlog.progress().feed();
        if (feed == null || feed.closed()) {
            return true;
        }

        return backlog.progress().looked() >= goal.offset;
    }
}
