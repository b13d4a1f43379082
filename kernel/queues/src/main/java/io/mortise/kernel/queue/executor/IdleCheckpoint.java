// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.executor;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.store.QueueEvents;
import io.mortise.kernel.queue.store.QueueRecord;
import io.mortise.kernel.queue.store.StoredQueue.PartitionState;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A shared checkpoint of the read positions of idle queues, which limits how much recovery has to
 * read again. It is written periodically for all queues of one {@link QueueExecutor} whose state is
 * in the same shard. A queue that is no longer idle records that first, in the same log, so a
 * backup is consistent too. Confined to the executor of those queues.
 */
public final class IdleCheckpoint {
    /** A queue that a checkpoint covers. */
    public interface Member {
        QueueStateWriter writer();

        /**
         * Stores the partitions that are no longer idle, so that no checkpoint skips their
         * messages.
         */
        void storeActivePartitions();
    }

    /** The number of new records in a partition that justifies a new checkpoint. */
    private static final long DUE = 1_000;

    private final QueueExecutor executor;
    private final StateLog<QueueRecord> log;
    private final String key;
    private @Nullable Map<PartitionKey, Long> noted;
    private boolean noting;

    IdleCheckpoint(
            QueueExecutor executor,
            TenantId tenant,
            StateLog<QueueRecord> log,
            StateLog.Shard<QueueRecord> shard) {
        this.executor = executor;
        this.log = log;
        this.key = key(tenant, log, shard);
    }

    /** Returns the first checkpoint key that maps to the shard. */
    private static String key(
            TenantId tenant, StateLog<QueueRecord> log, StateLog.Shard<QueueRecord> shard) {
        int number = 0;
        while (!log.shard(key(tenant, number)).equals(shard)) {
            number++;
        }
        return key(tenant, number);
    }

    private static String key(TenantId tenant, int number) {
        return StateLog.key(tenant, "$idle/" + number);
    }

    private Map<PartitionKey, Long> noted() {
        Map<PartitionKey, Long> known = noted;
        if (known == null) {
            known = log.with(key, record -> record == null ? Map.of() : record.mark());
            noted = known;
        }
        return known;
    }

    /** Advances the recovered position of an idle partition to the checkpoint. */
    public void apply(PartitionKey partition, PartitionState place) {
        if (place.idle) {
            place.lookAsIdle(Math.max(place.looked, noted().getOrDefault(partition, 0L)));
        }
    }

    /**
     * Returns true if the checkpoint is beyond {@code looked}, which means that the log was
     * truncated.
     */
    public boolean beyond(PartitionKey partition, long looked) {
        return noted().getOrDefault(partition, 0L) > looked;
    }

    /** Writes a new checkpoint for the given queues if one is due. */
    public void move(List<? extends Member> queues) {
        Map<PartitionKey, Long> looked = looked();
        if (noting || !due(looked) || queues.stream().noneMatch(it -> it.writer().durable())) {
            return;
        }
        noting = true;
        queues.forEach(Member::storeActivePartitions);
        List<? extends Member> telling =
                queues.stream().filter(it -> it.writer().underWay()).toList();
        int[] missing = {telling.size() + 1};
        QueueStateWriter.Confirmation told =
                refusal -> {
                    missing[0]--;
                    if (missing[0] == 0) {
                        note(looked);
                    }
                };
        telling.forEach(each -> each.writer().whenDurable(told));
        told.completed(null);
    }

    private Map<PartitionKey, Long> looked() {
        Map<PartitionKey, Long> looked = new HashMap<>(noted());
        looked.keySet().removeIf(it -> executor.services().topics().find(it.topic()) == null);
        for (Feed each : executor.delivery().feeds().all()) {
            looked.put(each.key(), each.committed());
        }
        return looked;
    }

    private boolean due(Map<PartitionKey, Long> looked) {
        Map<PartitionKey, Long> before = noted();
        for (Map.Entry<PartitionKey, Long> each : looked.entrySet()) {
            long more = each.getValue() - before.getOrDefault(each.getKey(), 0L);
            if (more < 0 || more >= DUE) { // The log was truncated or has grown.
                return true;
            }
        }
        // A recovery from an uploaded offset would have to wait for the object store.
        return executor.delivery().feeds().all().stream()
                .anyMatch(
                        it ->
                                before.getOrDefault(it.key(), 0L)
                                        < Math.min(
                                                it.committed(), it.partition().remoteEndOffset()));
    }

    private void note(Map<PartitionKey, Long> looked) {
        executor.writer().append(key, QueueEvents.mark(looked), refusal -> noted(looked, refusal));
    }

    private void noted(Map<PartitionKey, Long> looked, @Nullable Refusal refusal) {
        noting = false;
        if (refusal == null) {
            noted = looked;
        }
    }
}
