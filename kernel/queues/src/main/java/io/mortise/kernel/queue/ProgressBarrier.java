// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.CutWatch;
import io.mortise.kernel.delivery.Feed;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Waits until a queue has looked at everything up to certain offsets: what was published by then is
 * its, or is not. Used on the lane.
 */
final class ProgressBarrier implements Runnable {
    private static final long PAUSE_NANOS = 1_000_000L;

    private final QueueReader queue;
    private final Map<Backlog, Goal> goals = new HashMap<>(4);
    private final List<Runnable> then = new ArrayList<>(1);

    /** An offset that may never be reached, if the log is cut before. */
    private static final class Goal {
        final CutWatch cuts;
        long offset;

        Goal(CutWatch cuts, long offset) {
            this.cuts = cuts;
            this.offset = offset;
        }
    }

    ProgressBarrier(QueueReader queue) {
        this.queue = queue;
    }

    /** Waits for a partition, if the queue has not come so far. */
    void at(Backlog backlog, long offset) {
        Feed feed = backlog.progress().feed();
        if (feed != null && backlog.progress().looked() < offset) {
            goals.put(backlog, new Goal(new CutWatch(feed.partition()), offset));
        }
    }

    /** Runs {@code task} at the end, in the order of these calls. */
    void then(Runnable task) {
        then.add(task);
    }

    /** The offset waited for; 0 if it is reached. */
    long until(Backlog backlog) {
        Goal goal = goals.get(backlog);
        return goal == null ? 0 : goal.offset;
    }

    /** Looks how far it is, and again a little later. */
    @Override
    public void run() {
        // One run serves all feeds of the lane.
        goals.keySet().stream()
                .map(it -> it.progress().feed())
                .filter(Objects::nonNull)
                .findAny()
                .ifPresent(Feed::run);
        goals.entrySet().removeIf(each -> reached(each.getKey(), each.getValue()));
        if (goals.isEmpty() || queue.ended()) {
            then.forEach(Runnable::run);
        } else {
            queue.lane().later(this, PAUSE_NANOS);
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
