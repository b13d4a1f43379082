// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /** Highest priority first. */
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

    /** How far it has come with one partition and priority. */
    private static final class Line {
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
        lines.sort(Comparator.comparingInt(line -> -line.priority));
    }

    /**
     * The next that still wait: those of the highest priority, from its partitions in turn.
     *
     * @return up to {@code most} messages, all of one priority; empty at the end
     */
    public CompletionStage<List<Run>> next(int most) {
        return queue.ask(Runnable::run, reply -> reply.complete(choose(most), null));
    }

    private List<Run> choose(int most) {
        Map<Line, List<Long>> chosen = new LinkedHashMap<>();
        while (chosen.isEmpty() && !lines.isEmpty()) {
            int priority = lines.getFirst().priority;
            var turns = new ArrayDeque<Line>();
            lines.stream().takeWhile(line -> line.priority == priority).forEach(turns::add);
            int count = 0;
            while (count < most && !turns.isEmpty()) {
                Line line = turns.remove();
                if (advance(line)) {
                    chosen.computeIfAbsent(line, _ -> new ArrayList<>()).add(line.next - 1);
                    turns.add(line);
                    count++;
                }
            }
            lines.removeIf(line -> line.next >= line.end);
        }
        List<Run> runs = new ArrayList<>();
        chosen.forEach(
                (line, offsets) -> runs.add(new Run(line.partition, line.priority, offsets)));
        return runs;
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
