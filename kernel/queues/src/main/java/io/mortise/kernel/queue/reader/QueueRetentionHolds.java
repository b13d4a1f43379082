// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.reader;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.lookup.PendingRange;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.kernel.queue.backlog.Stragglers;
import io.mortise.kernel.queue.core.QueueState;
import io.mortise.kernel.queue.executor.IdleCheckpoint;
import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.RetentionHold;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Protects the records that the queues of one {@link QueueExecutor} still need from retention, with
 * one hold per partition that is advanced periodically. Confined to the executor of those queues,
 * except for {@link #leaves}.
 */
public final class QueueRetentionHolds implements RetentionHold.Holder {
    private final QueueExecutor executor;
    private final List<QueueReader> queues = new ArrayList<>();
    private final Map<PartitionKey, Held> holds = new HashMap<>();

    private int arriving;

    private record Held(Partition partition, RetentionHold hold) {}

    public QueueRetentionHolds(QueueExecutor executor) {
        this.executor = executor;
    }

    public QueueExecutor executor() {
        return executor;
    }

    /** Writes the idle checkpoints of these queues that are due. */
    public void moveIdleCheckpoints() {
        for (IdleCheckpoint mark : executor.idleCheckpoints()) {
            mark.move(
                    queues.stream()
                            .filter(it -> mark.equals(it.state().idleCheckpoint()))
                            .toList());
        }
    }

    void join(QueueReader queue) {
        queues.add(queue);
    }

    /** Returns the registered queues, which may include some that have ended. */
    List<QueueReader> queues() {
        return queues;
    }

    /** Adjusts the number of straggler copies that are being written and belong to no queue yet. */
    void arriving(int more) {
        arriving += more;
    }

    boolean arriving() {
        return arriving > 0;
    }

    /**
     * Holds a whole partition, unless it has a hold, until {@link #move} finds the needed offset.
     */
    void need(PartitionKey key) {
        if (!holds.containsKey(key)) {
            hold(key, 0);
        }
    }

    /**
     * Advances the holds to the first needed offsets and closes those that are no longer needed.
     */
    public void move() {
        queues.removeIf(it -> it.state().ended());
        Map<PartitionKey, Long> needs = new HashMap<>();
        for (QueueReader each : queues) {
            if (each.state().retains()) {
                for (Backlog backlog : each.backlogs().busy()) {
                    needs.merge(backlog.key(), needed(backlog), Math::min);
                }
                each.backlogs().eachResting((key, offset) -> needs.merge(key, offset, Math::min));
            }
        }
        needs.values().removeIf(offset -> offset == Long.MAX_VALUE);
        holds.entrySet()
                .removeIf(
                        each -> {
                            boolean over = !needs.containsKey(each.getKey());
                            if (over) {
                                each.getValue().hold.close();
                            }
                            return over;
                        });
        needs.forEach(this::hold);
    }

    /**
     * Adds the offsets that these queues need to {@code needs}.
     *
     * @return a future that completes when the acknowledgements on which the result relies are
     *     durable
     */
    public CompletableFuture<Void> survey(Map<PartitionKey, PartitionNeeds> needs) {
        move();
        surveyFeeds(needs);
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (QueueReader queue : queues) {
            if (!queue.state().retains()) {
                needs.forEach((key, need) -> surveyOtherProtocol(queue, key, need));
                continue;
            }
            for (Backlog backlog : queue.backlogs().busy()) {
                PartitionNeeds need = needs.get(backlog.key());
                if (need != null) {
                    survey(backlog, need);
                }
            }
            if (queue.writer().underWay()) {
                var durable = new CompletableFuture<Void>();
                queue.writer().whenDurable(refusal -> complete(durable, refusal));
                writes.add(durable);
            }
        }
        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
    }

    /** Adds what the queues of shared subscriptions, which have no holds, need to some ranges. */
    public void surveyGroups(Map<PartitionKey, PendingRange> ranges) {
        surveyPending(ranges, QueueState::isSharedSubscription);
    }

    /** Adds what the queues of every kind need to some ranges. */
    public void surveyAll(Map<PartitionKey, PendingRange> ranges) {
        surveyPending(ranges, it -> !it.ended());
        for (Feed feed : executor.delivery().feeds().all()) {
            PendingRange range = ranges.get(feed.key());
            if (range != null) {
                range.addUnknown(feed.neededFrom());
            }
        }
    }

    private void surveyPending(Map<PartitionKey, PendingRange> ranges, Predicate<QueueState> kind) {
        for (QueueReader queue : queues) {
            if (!kind.test(queue.state())) {
                continue;
            }
            for (Backlog backlog : queue.backlogs().busy()) {
                PendingRange range = ranges.get(backlog.key());
                if (range != null) {
                    range.addPending(new Stragglers(backlog).next(range.from()));
                    range.addUnknown(unseen(backlog));
                }
            }
            queue.backlogs()
                    .eachResting(
                            (key, offset) -> {
                                PendingRange range = ranges.get(key);
                                if (range != null) {
                                    range.addUnknown(offset);
                                }
                            });
        }
    }

    /** Accounts for idle queues and for queues that wait for a partition to open. */
    private void surveyFeeds(Map<PartitionKey, PartitionNeeds> needs) {
        for (Feed feed : executor.delivery().feeds().all()) {
            PartitionNeeds need = needs.get(feed.key());
            if (need != null) {
                need.unseenFrom(feed.neededFrom());
            }
        }
        executor.delivery()
                .feeds()
                .absent(
                        new AddressFilter("#"),
                        (_, key) -> {
                            PartitionNeeds need = needs.get(key);
                            if (need != null) {
                                need.unseenFrom(0);
                            }
                        });
    }

    private static void surveyOtherProtocol(
            QueueReader queue, PartitionKey key, PartitionNeeds need) {
        if (queue.state().reads(key) && queue.filters().mayMatchIn(need.topic())) {
            need.addOtherProtocol();
        }
    }

    private static void survey(Backlog backlog, PartitionNeeds need) {
        if (backlog.queue().owner().mayMatchIn(need.topic())) {
            need.unseenFrom(backlog.progress().neededFrom());
        }
        need.add(new Stragglers(backlog));
    }

    private static void complete(CompletableFuture<Void> durable, @Nullable Refusal refusal) {
        if (refusal == null) {
            durable.complete(null);
        } else {
            durable.completeExceptionally(refusal.asException());
        }
    }

    /**
     * Returns the first offset that a backlog needs, or {@link Long#MAX_VALUE} if it needs none.
     */
    private static long needed(Backlog backlog) {
        long left = new Stragglers(backlog).next(0);
        return left < 0 ? unseen(backlog) : Math.min(left, unseen(backlog));
    }

    /**
     * Returns the first offset that a queue still has to read, or {@link Long#MAX_VALUE} if it does
     * not read the partition.
     */
    static long unseen(Backlog backlog) {
        Feed feed = backlog.progress().feed();
        boolean follows = feed != null && backlog.queue().owner().mayMatchIn(feed.topic());
        return follows ? backlog.progress().neededFrom() : Long.MAX_VALUE;
    }

    private void hold(PartitionKey key, long offset) {
        Partition partition = executor.partition(key);
        Held held = holds.get(key);
        if (partition == null) {
            return; // The partition has no leader, so retention deletes nothing.
        }
        if (held != null && held.partition.equals(partition)) {
            held.hold.moveTo(offset);
            return;
        }
        if (held != null) {
            held.hold.close();
        }
        RetentionHold made = partition.hold(offset, RetentionHold.Policy.RESCUE, this);
        holds.put(key, new Held(partition, made));
    }

    @Override
    public CompletionStage<Void> leaves(Partition partition, long from, long to) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        executor.execute(new StragglerCopy(this, partition, from, to, () -> done.complete(null)));
        return done;
    }

    /** Releases all holds at shutdown. */
    void close() {
        holds.values().forEach(each -> each.hold.close());
        holds.clear();
    }
}
