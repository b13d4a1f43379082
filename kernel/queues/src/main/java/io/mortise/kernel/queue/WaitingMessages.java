// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.backlog.ActiveMessages;
import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.kernel.queue.backlog.ReadyQueues;
import io.mortise.kernel.queue.core.QueueState;
import io.mortise.kernel.queue.core.ReadyQueue;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.reader.QueueReader;
import io.mortise.spi.Registration;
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
        private final ReadyRange range;
        private long next;

        Line(Partition partition, ReadyRange range) {
            this.partition = partition;
            this.range = range;
            this.next = range.from();
        }
    }

    /**
     * Covers the ready messages within some ranges. Must be called on the queue's executor.
     *
     * @param ranges the result of {@link #ranges}, now or at an earlier time
     */
    WaitingMessages(NamedQueue queue, QueueReader reader, List<ReadyRange> ranges) {
        this.queue = queue;
        this.reader = reader;
        for (ReadyRange range : ranges) {
            Partition partition = reader.state().executor().partition(range.partition());
            if (partition != null && line(reader, range) != null) {
                lines.add(new Line(partition, range));
            }
        }
    }

    /** Returns the ranges of all ready messages. Must be called on the queue's executor. */
    static List<ReadyRange> ranges(QueueReader reader) {
        List<ReadyRange> ranges = new ArrayList<>();
        for (Backlog backlog : reader.backlogs().busy()) {
            ReadyQueues ready = backlog.active().lines();
            for (int priority = ready.top(); priority >= 0; priority--) {
                Offsets offsets = ready.of(priority).waiting();
                if (!offsets.isEmpty()) {
                    ranges.add(
                            new ReadyRange(
                                    backlog.key(),
                                    priority,
                                    offsets.next(0),
                                    offsets.end(),
                                    offsets.size()));
                }
            }
        }
        return ranges;
    }

    /** Adds the unready offsets to ranges. Must be called on the queue's executor. */
    static List<ReadyRange> withUnready(QueueReader reader, List<ReadyRange> ranges) {
        List<ReadyRange> completed = new ArrayList<>();
        for (ReadyRange range : ranges) {
            Backlog backlog = reader.backlogs().busy(range.partition());
            List<Long> unready = new ArrayList<>();
            if (backlog != null) {
                backlog.active()
                        .eachUnready(
                                offset -> {
                                    if (offset >= range.from()
                                            && offset < range.to()
                                            && unready.size() < ReadyRange.MAX_UNREADY) {
                                        unready.add(offset);
                                    }
                                });
            }
            completed.add(range.withUnready(unready));
        }
        return completed;
    }

    /** Completes the ranges that a preview has covered; see {@link ReadyRange#unready}. */
    public CompletionStage<List<ReadyRange>> withUnready(List<ReadyRange> ranges) {
        return queue.ask(Runnable::run, reply -> reply.complete(withUnready(reader, ranges), null));
    }

    /**
     * Returns the ready messages of a range's partition and priority, or null if there are none.
     * Must be called on the queue's executor.
     */
    static @Nullable ReadyQueue line(QueueReader reader, ReadyRange range) {
        Backlog backlog = reader.backlogs().busy(range.partition());
        return backlog == null || range.priority() > backlog.active().lines().top()
                ? null
                : backlog.active().lines().of(range.priority());
    }

    /**
     * Keeps the queue from delivering until the result is closed, so that no consumer gets a
     * message while it is being copied. Close the result once.
     */
    public Registration holdDeliveries() {
        QueueState state = reader.state();
        state.executor().execute(state::holdDeliveries);
        return () -> state.executor().execute(state::releaseDeliveries);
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
                    reply.complete(new Run(line.partition, line.range.priority(), offsets), null);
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
                active == null
                        ? -1
                        : active.lines().of(line.range.priority()).waiting().next(line.next);
        boolean found = offset >= 0 && offset < line.range.to();
        line.next = found ? offset + 1 : line.range.to();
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
     * @return the number of removed messages, once the removal is durable
     */
    public CompletionStage<Long> acknowledge(List<Run> runs) {
        return queue.ask(
                Runnable::run,
                reply -> {
                    long removed = 0;
                    for (Run run : runs) {
                        removed += acknowledge(run);
                    }
                    Long answer = removed;
                    reader.state().dispatcher().scheduleDispatchIfWaiting();
                    reader.writer().whenDurable(refusal -> reply.complete(answer, refusal));
                });
    }

    private long acknowledge(Run run) {
        ActiveMessages active = active(run.partition());
        long removed = 0;
        for (long offset : run.offsets()) {
            if (active != null && active.lines().of(run.priority()).remove(offset)) {
                active.done(offset);
                removed++;
            }
        }
        return removed;
    }
}
