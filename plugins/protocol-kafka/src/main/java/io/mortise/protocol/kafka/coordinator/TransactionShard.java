// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorExecutor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShardBuilder;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineHashMap;
import org.apache.kafka.timeline.TimelineHashSet;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The transactional ids of one partition of {@code __transaction_state}. The state changes only by
 * replaying records, and Kafka's runtime rolls back changes whose write fails. Confined to the
 * coordinator thread.
 */
final class TransactionShard implements CoordinatorShard<CoordinatorRecord> {
    /** The state of each id. The values are never modified and may be shared with other threads. */
    private final TimelineHashMap<String, TxnTransitMetadata> states;

    /** The ids that have an ongoing or prepared transaction. */
    private final TimelineHashSet<String> unfinished;

    private TransactionShard(SnapshotRegistry snapshots) {
        this.states = new TimelineHashMap<>(snapshots, 0);
        this.unfinished = new TimelineHashSet<>(snapshots, 0);
    }

    @Nullable TxnTransitMetadata state(String id) {
        return states.get(id);
    }

    /** Returns the states by id. The caller must not modify the map. */
    Map<String, TxnTransitMetadata> states() {
        return states;
    }

    /** Returns the ids with an incomplete transaction. The caller must not modify the set. */
    Set<String> unfinished() {
        return unfinished;
    }

    @Override
    public void replay(
            long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
        String id = TransactionRecords.id(record);
        TxnTransitMetadata state = TransactionRecords.state(record);
        if (state == null) {
            states.remove(id);
        } else {
            states.put(id, state);
        }
        if (state != null && TransactionRules.unfinished(state)) {
            unfinished.add(id);
        } else {
            unfinished.remove(id);
        }
    }

    /** Builds a shard, which needs only the snapshot registry from the runtime. */
    static final class Builder
            implements CoordinatorShardBuilder<TransactionShard, CoordinatorRecord> {
        private @Nullable SnapshotRegistry snapshots;

        @Override
        public Builder withSnapshotRegistry(SnapshotRegistry registry) {
            snapshots = registry;
            return this;
        }

        @Override
        public Builder withLogContext(LogContext unused) {
            return this;
        }

        @Override
        public Builder withTime(Time unused) {
            return this;
        }

        @Override
        public Builder withTimer(CoordinatorTimer<CoordinatorRecord> unused) {
            return this;
        }

        @Override
        public Builder withExecutor(CoordinatorExecutor<CoordinatorRecord> unused) {
            return this;
        }

        @Override
        public Builder withCoordinatorMetrics(CoordinatorMetrics unused) {
            return this;
        }

        @Override
        public Builder withTopicPartition(TopicPartition unused) {
            return this;
        }

        @Override
        public TransactionShard build() {
            return new TransactionShard(Objects.requireNonNull(snapshots));
        }
    }
}
