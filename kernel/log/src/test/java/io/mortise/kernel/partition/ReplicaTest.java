// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.partition.core.DamagedRange;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A leader's and a follower's log, between which the test carries the batches. */
@Tag("no-rerun")
final class ReplicaTest {
    private static final class Node implements Replication {
        final List<Long> proposedCompactions = new ArrayList<>();
        final HandDriven world = new HandDriven(PartitionOptions.defaults(), this).withEngine();
        final List<String> failures = new ArrayList<>();
        final List<Long> proposedStarts = new ArrayList<>();
        long term = NO_TERM;
        Range checkpointed = Range.EMPTY;
        PartitionLog log;

        Node() {
            log = world.open(0);
        }

        Replica replica() {
            return requireNonNull(log.replica());
        }

        void lead(long newTerm) {
            term = newTerm;
            world.host.promote();
        }

        /** Appends a batch, and returns it as the cluster would propose it. */
        ByteBuffer propose(ByteBuf batch, AckLevel level, List<String> acknowledged) {
            assertThat(world.append(log, level, batch, acknowledged).refusal()).isNull();
            FetchedBatches proposed = requireNonNull(replica().takeUnproposed(1 << 20));
            return Batches.split(proposed).getFirst();
        }

        ByteBuffer propose(ByteBuf batch) {
            return propose(batch, AckLevel.DURABLE, new ArrayList<>());
        }

        void apply(ByteBuffer batch) {
            assertThat(replica().applyBatches(batch)).isTrue();
        }

        void crash() {
            term = NO_TERM;
            world.crash();
            log = world.open(0);
        }

        @Override
        public @Nullable String fullEngine(String engine) {
            return null;
        }

        @Override
        public void writeFailed(LogId id) {}

        @Override
        public boolean isSuspect(LogId id) {
            return false;
        }

        @Override
        public boolean isSuspended(LogId id) {
            return false;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public Range checkpointed(LogId id) {
            return checkpointed;
        }

        @Override
        public long deletableEnd(LogId id) {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isCopying() {
            return false;
        }

        @Override
        public void incomplete(String why) {
            failures.add(why);
        }

        @Override
        public void batchesSequenced() {}

        @Override
        public CompletionStage<Void> proposeStart(LogId id, long offset) {
            proposedStarts.add(offset);
            return new CompletableFuture<>();
        }

        @Override
        public void proposeThinning(LogId id, Range range, long[] needed) {}

        @Override
        public boolean announcesCompactions() {
            return true;
        }

        @Override
        public void proposeCompaction(LogId id, long end) {
            proposedCompactions.add(end);
        }

        @Override
        public @Nullable String fullDisk() {
            return null;
        }

        @Override
        public void damaged(DamagedRange range) {}

        @Override
        public void failed(String why) {
            failures.add(why);
        }
    }

    private final Node leader = new Node();
    private final Node follower = new Node();
    private final List<String> acknowledged = new ArrayList<>();

    ReplicaTest() {
        leader.lead(3);
    }

    @AfterEach
    void releaseMemory() {
        leader.world.close();
        follower.world.close();
    }

    @Test
    void onlyCommittedBatchesAreAcknowledgedAndWritten() {
        ByteBuffer first = leader.propose(Batches.of("a"), AckLevel.WRITTEN, acknowledged);
        leader.propose(Batches.of("b"), AckLevel.DURABLE, acknowledged);
        leader.world.settle();
        assertThat(acknowledged).isEmpty();
        assertThat(leader.world.engine.appends).hasValue(0);

        leader.apply(first);
        leader.world.settle();

        assertThat(acknowledged).containsExactly("WRITTEN@0");
        leader.crash();
        assertThat(leader.log.logEndOffset()).isEqualTo(1);
    }

    @Test
    void promotionKeepsTheUnwrittenTailAndTheProducers() {
        follower.apply(leader.propose(Batches.by(7, 0, 0, "a")));
        assertThat(follower.world.append(follower.log, Batches.of("early")).refusal()).isNotNull();

        follower.lead(4);

        assertThat(follower.log.leaderEpoch()).isEqualTo(4);
        assertThat(follower.log.endOffsetOf(3).endOffset()).isEqualTo(1);
        assertThat(follower.world.append(follower.log, Batches.by(7, 0, 0, "a")).duplicate())
                .isTrue();
        follower.apply(follower.propose(Batches.by(7, 0, 1, "b")));
        follower.world.settle();
        follower.crash();
        assertThat(follower.world.read(follower.log, 0, Visibility.COMMITTED))
                .containsExactly(0L, 1L);
    }

    @Test
    void aFollowerSkipsKnownBatchesAndRejectsGapsAndOtherEpochs() {
        ByteBuffer first = leader.propose(Batches.of("a"));
        leader.propose(Batches.of("b"));
        ByteBuffer third = leader.propose(Batches.of("c"));
        follower.apply(first);

        follower.apply(first);

        assertThat(follower.log.logEndOffset()).isEqualTo(1);
        assertThatThrownBy(() -> follower.apply(third)).hasMessageContaining("it ends at offset 1");
        first.putInt(BatchHeader.LEADER_EPOCH, 5);
        assertThatThrownBy(() -> follower.apply(first)).hasMessageContaining("it has epoch 3");
    }

    @Test
    void aFailedWriteEndsTheReplicationInsteadOfReopeningTheLog() {
        leader.apply(leader.propose(Batches.of("a")));
        leader.propose(Batches.of("b"), AckLevel.DURABLE, acknowledged);
        leader.world.engine.failNext(MemoryEngine.Failure.FORCE, 1);

        leader.world.settle();

        assertThat(leader.failures).hasSize(1);
        assertThat(acknowledged).as("the cluster may still commit it").isEmpty();
        assertThat(leader.world.append(leader.log, Batches.of("c")).refusal()).isNotNull();
        assertThat(leader.log.leaderEpoch()).isEqualTo(3);
    }

    @Test
    void aFollowerCountsBytesToReplayAndExpiresProducers() {
        follower.world.host.retainOnlyWhen(() -> false);
        follower.apply(leader.propose(Batches.by(7, 0, 0, "a")));
        follower.world.settle();
        assertThat(follower.log.state().bytesToReplay()).isPositive();
        assertThat(follower.log.producers()).hasSize(1);

        follower.world.clock.advanceNanos(TimeUnit.DAYS.toNanos(2));
        follower.world.settle();

        assertThat(follower.log.producers()).isEmpty();
    }

    @Test
    void aStartOffsetAppliesAtOnceAndSurvivesThroughTheCheckpoint() {
        follower.apply(leader.propose(Batches.of("a")));
        follower.apply(leader.propose(Batches.of("b")));
        assertThat(follower.replica().applyStart(1)).isTrue();
        assertThat(follower.log.logStartOffset()).isEqualTo(1);
        follower.world.round();

        follower.checkpointed = follower.replica().committed();
        follower.crash();

        assertThat(follower.log.logStartOffset()).isEqualTo(1);
    }

    @Test
    void aLogThatIsShorterThanTheCheckpointDoesNotOpen() {
        follower.checkpointed = new Replication.Range(0, 5);

        follower.crash();

        assertThat(follower.replica().unavailable()).contains("ends at offset 0", "up to offset 5");
        assertThat(follower.failures).singleElement().asString().contains("up to offset 5");
    }

    @Test
    void anOpenLogRefusesToLeadAgainOrToCloseWithoutRetiring() {
        var state = follower.log.state();
        var storage = requireNonNull(state.storage());
        var writer = requireNonNull(follower.world.writer);
        follower.lead(4);

        assertThatThrownBy(() -> state.lead(writer, storage, PartitionState.empty(0), 5, false))
                .hasMessageContaining("is already LEADING");
        assertThatThrownBy(state::closed)
                .hasMessageContaining("cannot change from LEADING to DOWN");
        assertThat(state.leaderEpoch()).isEqualTo(4);
    }

    @Test
    void aFollowerCompactsOnlyAsFarAsItsLeaderHas() {
        for (Node node : List.of(leader, follower)) {
            node.world
                    .topic
                    .with("cleanup.policy", "compact")
                    .with("segment.ms", "1")
                    .with("min.cleanable.dirty.ratio", "0");
            node.world.settle(node.world.host.reconfigure(node.world.id(0)));
        }
        for (int i = 0; i < 4; i++) {
            ByteBuffer batch =
                    leader.propose(CompactionTest.keyed(leader.world.clock.wallMillis(), "k=" + i));
            follower.apply(batch.duplicate());
            leader.apply(batch);
        }
        leader.log.hold(2, RetentionHold.Policy.RESCUE, (_, _, _) -> new CompletableFuture<>());
        assertThat(offsetsAfterCompaction(leader)).containsExactly(1L, 2L, 3L);
        assertThat(offsetsAfterCompaction(follower)).containsExactly(0L, 1L, 2L, 3L);

        leader.proposedCompactions.forEach(follower.replica()::applyCompaction);

        assertThat(offsetsAfterCompaction(follower)).containsExactly(1L, 2L, 3L);
    }

    private static List<Long> offsetsAfterCompaction(Node node) {
        for (int i = 0; i < 6; i++) {
            node.world.settle();
            node.world.scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(16));
        }
        node.world.settle();
        return node.world.read(node.log, 0, Visibility.COMMITTED);
    }

    @Test
    void aFailedThinningIsRepeated() {
        for (String value : List.of("a", "b", "c", "d")) {
            follower.apply(leader.propose(Batches.of(value)));
        }
        follower.world.settle();
        follower.world.engine.failNext(MemoryEngine.Failure.REPLACE, 1);

        follower.replica().applyThinning(new Replication.Range(0, 4), new long[] {3});
        for (int second = 0; second < 5; second++) {
            follower.world.scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(1));
            follower.world.settle();
        }

        follower.crash();
        assertThat(follower.world.read(follower.log, 0, Visibility.COMMITTED)).containsExactly(3L);
    }

    @Test
    void aLeaderReleasesTheRecordsInMemoryThatItLostAtItsRestart() {
        leader.checkpointed = new Replication.Range(2, 7);
        leader.world.with(MemoryEngine.forgetting("volatile"));
        PartitionLog inMemory =
                leader.world.open(
                        1,
                        new FakeTopic().with("storage.engine", "volatile").with(Durability.MEMORY));

        requireNonNull(inMemory.replica()).releaseLostRecords();
        leader.replica().releaseLostRecords();

        assertThat(leader.proposedStarts).containsExactly(7L);
    }
}
