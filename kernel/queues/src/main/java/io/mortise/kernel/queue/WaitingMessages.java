// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Goes once through the messages that wait in a queue, for the administration, and takes none from
 * a consumer: looking marks nothing as redelivered and counts towards no delivery limit. Messages
 * that are published after it was made are not reached. Its stages complete on the queue's lane, or
 * fail as those of {@link io.mortise.spi.queue.Queue} do. One call at a time, from any thread.
 */
public final class WaitingMessages {
    private final NamedQueue queue;
    private final QueueReader reader;

    private final List<Line> lines = new ArrayList<>();

    /**
     * Messages of one partition and priority.
     *
     * @param offsets ascending
     */
    public record Run(Partition partition, int priority, List<Long> offsets) {
        public Run {
            offsets = List.copyOf(offsets);
        }
    }

    /** A position in the messages of one partition and priority. */
    public static final class Line {
        private final Partition partition;
        private final int priority;
        private final long end;
        private long next;

        Line(Partition partition, int priority) {
            this.partition = partition;
            this.priority = priority;
            this.end = partition.logEndOffset();
        }
    }

    /** On the lane. */
    WaitingMessages(NamedQueue queue, QueueReader reader) {
        this.queue = queue;
        this.reader = reader;
        for (Backlog backlog : reader.backlogs().busy()) {
            Partition partition = reader.lane().partition(backlog.key());
            ReadyQueues ready = backlog.active().lines();
            for (int priority = ready.top(); partition != null && priority >= 0; priority--) {
                if (!ready.of(priority).isEmpty()) {
                    lines.add(new Line(partition, priority));
                }
            }
        }
    }

    /** Returns a line for each partition and priority that has messages. */
    public List<Line> lines() {
        return List.copyOf(lines);
    }

    /** Returns up to {@code max} further messages of a line; none at its end. */
    public CompletionStage<Run> next(Line line, int max) {
        return queue.ask(
                Runnable::run,
                reply -> {
                    List<Long> offsets = new ArrayList<>();
                    while (offsets.size() < max && advance(line)) {
                        offsets.add(line.next - 1);
                    }
                    reply.complete(new Run(line.partition, line.priority, offsets), null);
                });
    }

    /** Returns the runs without the messages that have stopped waiting. */
    public CompletionStage<List<Run>> stillWaiting(List<Run> runs) {
        return queue.ask(
                Runnable::run,
                reply -> reply.complete(runs.stream().map(this::stillWaiting).toList(), null));
    }

    private Run stillWaiting(Run run) {
        ActiveMessages active = active(run.partition());
        Offsets waiting =
                active == null ? new Offsets() : active.lines().of(run.priority()).waiting();
        return new Run(
                run.partition(),
                run.priority(),
                run.offsets().stream().filter(waiting::contains).toList());
    }

    /** Moves behind the line's next message; false if it has none. */
    private boolean advance(Line line) {
        ActiveMessages active = active(line.partition);
        long offset =
                active == null ? -1 : active.lines().of(line.priority).waiting().next(line.next);
        boolean found = offset >= 0 && offset < line.end;
        line.next = found ? offset + 1 : line.end;
        return found;
    }

    private @Nullable ActiveMessages active(Partition partition) {
        Backlog backlog = reader.backlogs().busy(PartitionKey.of(partition));
        return backlog == null ? null : backlog.active();
    }

    /**
     * Takes messages out of the queue as if they were acknowledged; one that a consumer has by now
     * stays with it.
     *
     * @return completes once that outlives kill -9
     */
    public CompletionStage<Void> acknowledge(List<Run> runs) {
        return queue.<Void>ask(
                Runnable::run,
                reply -> {
                    runs.forEach(this::acknowledge);
                    reader.dispatcher().goOnIfWaiting();
                    reader.notes().whenDurable(refusal -> reply.complete(null, refusal));
                });
    }

    private void acknowledge(Run run) {
        ActiveMessages active = active(run.partition());
        for (long offset : run.offsets()) {
            if (active != null && active.lines().of(run.priority()).remove(offset)) {
                active.done(offset);
            }
        }
    }
}
