// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AppendResult;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.testing.VolatileFileLayer;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;

/**
 * Verifies that batches that are on disk but not yet committed are invisible to readers that keep a
 * position.
 */
final class LateCommitTest {
    private static final long MINUTE = 60_000_000_000L;

    private final LateCommitPolicy rule = new LateCommitPolicy();
    private final MemoryEngine engine = new MemoryEngine();
    private final HandDriven world =
            new HandDriven(PartitionOptions.defaults(), engine, new VolatileFileLayer(), rule)
                    .withEngine();
    private final List<String> told = new ArrayList<>();
    private final PartitionLog log = world.open(0);

    LateCommitTest() {
        rule.holds = true;
    }

    @AfterEach
    void giveMemoryBack() {
        world.close();
    }

    private void append(AckLevel level, String value) {
        world.append(log, level, Batches.of(value), told);
    }

    /** Until no ring has anything: what is read comes from the engine. */
    private void forgetRings() {
        world.scheduler.advanceNanos(MINUTE);
        world.settle();
        world.scheduler.advanceNanos(MINUTE);
        world.settle();
        assertThat(log.state().cachedFrom()).as("start of the ring").isEqualTo(log.logEndOffset());
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OS", "DISK"})
    void readersAndAcknowledgementsWaitForTheRule(Durability level) {
        world.topic.with(level);
        world.settle(world.host.reconfigure(world.id(0)));
        for (AckLevel each : AckLevel.values()) {
            append(each, "a");
        }
        world.settle();
        assertThat(told).containsExactly("SEQUENCED@0", "WRITTEN@1");
        assertThat(log.highWatermark()).isZero();

        rule.commit(log, 2);
        world.settle();
        assertThat(told).hasSize(2);
        assertThat(world.read(log, 0, Visibility.COMMITTED)).containsExactly(0L, 1L);

        rule.commit(log, 3);
        world.settle();
        assertThat(told).last().isEqualTo("DURABLE@2");
        assertThat(world.read(log, 0, Visibility.COMMITTED)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void theDiskShowsNoMoreThanMemory() {
        for (int i = 0; i < 4; i++) {
            append(AckLevel.DURABLE, "v" + i);
        }
        world.settle();
        rule.commit(log, 2);
        forgetRings();
        assertThat(world.read(log, 0, Visibility.SEQUENCED)).containsExactly(0L, 1L, 2L, 3L);
        assertThat(world.read(log, 0, Visibility.COMMITTED)).containsExactly(0L, 1L);
        assertThat(world.read(log, 0, Visibility.STABLE)).containsExactly(0L, 1L);
        assertThat(offsetFor(1_000)).isZero();
        assertThat(offsetOfMaxTimestamp()).isZero();
        rule.commit(log, 4);
        assertThat(world.read(log, 0, Visibility.COMMITTED)).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void lookUpsByTimeFindNothingThatIsNotCommitted() {
        world.append(log, Batches.at(1_000, "a"));
        world.append(log, Batches.at(5_000, "b"));
        world.settle();
        rule.commit(log, 1);
        forgetRings();
        assertThat(offsetFor(2_000)).isEqualTo(-1);
        assertThat(offsetOfMaxTimestamp()).isZero();
        rule.commit(log, 2);
        assertThat(offsetFor(2_000)).isEqualTo(1);
        assertThat(offsetOfMaxTimestamp()).isEqualTo(1);
    }

    private long offsetFor(long millis) {
        var found = new Found();
        log.offsetForTimestamp(millis, world.loop, found);
        world.settle();
        return found.offset;
    }

    private long offsetOfMaxTimestamp() {
        var found = new Found();
        log.offsetOfMaxTimestamp(world.loop, found);
        world.settle();
        return found.offset;
    }

    private static final class Found implements Partition.TimestampCallback {
        private long offset = -2;

        @Override
        public void completed(
                long found, long timestampMillis, int leaderEpoch, @Nullable Refusal refusal) {
            assertThat(refusal).isNull();
            offset = found;
        }
    }

    @Test
    void listenersHearOfWhatIsCommittedLater() {
        List<Long> heard = new ArrayList<>();
        log.onAdvance(Visibility.COMMITTED, world.loop, it -> heard.add(it.highWatermark()));
        append(AckLevel.DURABLE, "a");
        world.settle();
        heard.clear();
        rule.commit(log, 1);
        world.settle();
        assertThat(heard).containsExactly(1L);
    }

    @Test
    void retentionLetsNothingGoThatIsNotCommitted() {
        world.topic.with("retention.records", "1");
        world.settle(world.host.reconfigure(world.id(0)));
        for (int i = 0; i < 5; i++) {
            append(AckLevel.DURABLE, "v" + i);
        }
        world.settle();
        world.scheduler.advanceNanos(MINUTE);
        world.settle();
        assertThat(log.logStartOffset()).isZero();
        log.advanceStart(3, world.loop, refusal -> told.add("start " + reason(refusal)));
        world.settle();
        assertThat(told).containsExactly("start " + Reason.OFFSET_OUT_OF_RANGE);

        rule.commit(log, 3);
        world.scheduler.advanceNanos(MINUTE);
        world.settle();
        assertThat(log.logStartOffset()).isEqualTo(2);
    }

    private static @Nullable Reason reason(@Nullable Refusal refusal) {
        return refusal == null ? null : refusal.reason();
    }

    @Test
    void aTransactionEndsWhenItsMarkerIsCommitted() {
        ByteBuf batch = Batches.by(4, 0, 0, "a");
        batch.setShort(BatchHeader.ATTRIBUTES, BatchHeader.TRANSACTIONAL);
        batch.setInt(BatchHeader.CRC, Batches.crc(batch.nioBuffer()));
        world.append(log, batch);
        log.endTransaction(
                new TransactionMarker(4, (short) 0, true, 0),
                0,
                -1,
                AckLevel.DURABLE,
                world.loop,
                refusal -> told.add("ended"));
        world.settle();
        rule.commit(log, 1);
        world.settle();
        assertThat(log.highWatermark()).isEqualTo(1);
        assertThat(log.lastStableOffset()).isZero();
        assertThat(told).isEmpty();

        rule.commit(log, 2);
        world.settle();
        assertThat(log.lastStableOffset()).isEqualTo(2);
        assertThat(told).containsExactly("ended");
    }

    @Test
    void whatWasNotCommittedIsGoneAfterAFailureAndNeverCommittedAfterwards() {
        append(AckLevel.DURABLE, "kept");
        append(AckLevel.DURABLE, "lost");
        world.settle();
        rule.commit(log, 1);
        world.settle();
        int epoch = log.leaderEpoch();
        engine.failNext(MemoryEngine.Failure.FORCE, 1);
        append(AckLevel.DURABLE, "fails");
        world.settle();
        assertThat(told)
                .containsExactly(
                        "DURABLE@0",
                        "DURABLE@1 STORAGE_UNAVAILABLE",
                        "DURABLE@2 STORAGE_UNAVAILABLE");
        assertThat(log.logEndOffset()).isEqualTo(1);

        AppendResult next = world.append(log, Batches.of("next"));
        assertThat(next.baseOffset()).isEqualTo(1);
        world.settle();
        assertThatThrownBy(() -> log.state().applyCommitted(LateCommitPolicy.header(epoch, 1, 2)))
                .isInstanceOf(IllegalStateException.class);
        assertThat(log.highWatermark()).isEqualTo(1);
        rule.commit(log, 2);
        assertThat(log.highWatermark()).isEqualTo(2);
    }
}
