// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http.aws;

import io.mortise.spi.connector.TaskContext;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The tasks of SQS sources that hold messages which the broker has not stored yet. While the broker
 * is unavailable, such messages become visible again, and each other task that received them would
 * add to their receive count. All tasks of a source run on one node. Thread-safe.
 */
final class UnstoredPolls {
    private record Poll(String connector, long epoch, long startNanos) {}

    private final Map<SqsTask, Poll> polls = new ConcurrentHashMap<>();

    void add(SqsTask task, TaskContext context, long startNanos) {
        polls.put(task, new Poll(context.connector(), context.epoch(), startNanos));
    }

    void remove(SqsTask task) {
        polls.remove(task);
    }

    /** Returns true if a task of this context's generation holds a poll from before a time. */
    boolean hasOlderThan(TaskContext context, long nanos) {
        return polls.values().stream()
                .anyMatch(
                        it ->
                                it.connector.equals(context.connector())
                                        && it.epoch == context.epoch()
                                        && it.startNanos - nanos < 0);
    }
}
