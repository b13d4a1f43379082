// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.backlog.ActiveMessages;
import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.kernel.queue.backlog.ReadyQueues;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.reader.QueueReader;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Iterates once over the ready messages of a queue, for administration. Browsing takes no message
 * from a consumer, marks none as redelivered and does not count towards a delivery limit. Messages
 * published after its creation are not included. Its stages complete on the queue's executor, or
 * fail like those of {@link io.mortise.spi.queue.Queue}. May be called from any thread, one call at
 * a time.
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

    /** Must be called on the queue's executor. */
    WaitingMessages(NamedQueue queue, QueueReader reader) {
        this.queue = queue;
        this.reader = reader;
        for (Backlog backlog : reader.backlogs().busy()) {
            Partition partition = reader.state().executor().partition(backlog.key());
            ReadyQueues ready = backlog.active().lines();
            for (int priority = ready.top(); partition != null && priority >= 0; priority--) {
                if (!ready.of(priority).isEmpty()) {
                    lines.add(new Line(partition, priority));
                }
            }
        }
    }

    /** Returns a cursor for each partition and priority that has messages. */
    public List<Line> lines() {
        return List.copyOf(lines);
    }

    /** Returns up to {@code max} further messages of a cursor, or an empty run at its end. */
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

    /** Returns the runs without the messages that are no longer ready. */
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

    /** Advances a cursor past its next message, or returns false if there is none. */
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
     * Removes messages from the queue as if they were acknowledged. Messages that have been
     * delivered in the meantime stay with their consumers.
     *
     * @return a stage that completes once the removal is durable
     */
    public CompletionStage<Void> acknowledge(List<Run> runs) {
        return queue.<Void>ask(
                Runnable::run,
                reply -> {
                    runs.forEach(this::acknowledge);
                    reader.state().dispatcher().scheduleDispatchIfWaiting();
                    reader.writer().whenDurable(refusal -> reply.complete(null, refusal));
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
