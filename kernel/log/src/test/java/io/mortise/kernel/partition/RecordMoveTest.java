// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.partition.move.MoveProgress;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.Durability;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.testing.Survival;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Tests the move of a partition's existing records to another storage engine. */
@Tag("no-rerun")
final class RecordMoveTest {
    private static final long MINUTE = 60_000_000_000L;

    /** Two of these fit in a chunk. */
    private static final String LARGE = "v".repeat(400_000);

    private MemoryEngine other = MemoryEngine.named("other");
    private HandDriven world = new HandDriven().withEngine().with(other);
    private PartitionLog log = world.open(0);

    @AfterEach
    void close() {
        world.close();
    }

    private void append(int batches, String value) {
        for (int i = 0; i < batches; i++) {
            world.append(log, Batches.of(value, "second"));
            world.settle();
        }
    }

    private void requestMove(String engine) {
        world.topic.movesTo(engine).withRecords();
        world.host.reconfigure(world.id(0));
    }

    /** Runs one task or one round of the writers. Returns false if there was none. */
    private boolean step() {
        // A round that only detaches a log reports no work, but schedules a task.
        return world.scheduler.runOne() || world.round() || world.scheduler.runOne();
    }

    private void stepUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(step()).as("a further step").isTrue();
        }
    }

    /** Begins a move to the other engine, and stops it after the first chunk. */
    private void moveFirstChunk() {
        long size = log.sizeInBytes();
        requestMove("other");
        stepUntil(() -> progress("other").remainingBytes() < size);
        assertThat(progress("other").remainingBytes()).isPositive();
    }

    /** Lets retries, retention and compaction run, and empties the ring. */
    private void letTimePass() {
        for (int i = 0; i < 3; i++) {
            world.settle();
            world.scheduler.advanceNanos(MINUTE);
        }
        world.settle();
    }

    private MoveProgress progress(String engine) {
        return world.host.moveProgress(List.of(world.id(0)), engine);
    }

    /** Returns all batches that have records, with their offsets, epochs and checksums. */
    private List<ByteBuffer> batches() {
        List<ByteBuffer> found = new ArrayList<>();
        long next = log.logStartOffset();
        while (next < log.highWatermark()) {
            FetchedBatches fetched = world.fetch(log, next, 1 << 20, Visibility.COMMITTED);
            assertThat(fetched.nextOffset()).isGreaterThan(next);
            next = fetched.nextOffset();
            found.addAll(Batches.split(fetched));
        }
        found.removeIf(it -> BatchHeader.recordCount(it, 0) == 0);
        return found;
    }

    private List<Long> baseOffsets() {
        return batches().stream().map(it -> BatchHeader.baseOffset(it, 0)).toList();
    }

    private void assertMoved(List<ByteBuffer> expected) {
        assertThat(progress("other")).isEqualTo(MoveProgress.COMPLETE);
        assertThat(batches()).isEqualTo(expected);
        assertThat(world.host.keptBy("fake")).isEmpty();
        assertThat(world.engine.logs()).isEmpty();
    }

    private void crash() {
        world.crash();
        log = world.open(0);
    }

    @Test
    void movesEveryBatchWhileAppendsAndReadsContinue() {
        append(5, LARGE);
        crash(); // the batches have two epochs
        append(1, "small");
        letTimePass();
        List<ByteBuffer> before = batches();
        FetchedBatches held = world.fetch(log, 0, 1, Visibility.COMMITTED);
        moveFirstChunk();
        assertThat(world.host.keptBy("fake")).containsExactly(world.id(0));
        List<String> told = new ArrayList<>();
        world.append(log, AckLevel.DURABLE, Batches.of("meanwhile"), told);
        world.round();
        world.loop.run();
        assertThat(told).containsExactly("DURABLE@12");
        assertThat(progress("other").remainingPartitions()).isOne();
        List<ByteBuffer> during = batches();
        assertThat(during).startsWith(before.toArray(ByteBuffer[]::new)).hasSize(7);

        letTimePass();

        assertMoved(during);
        assertThat(Batches.split(held)).containsExactly(before.getFirst());
        assertThat(log.leaderEpoch()).isOne();
        crash();
        assertMoved(during);
    }

    @Test
    void aChangeOfEngineAloneMovesNothing() {
        append(2, "v");
        world.topic.movesTo("other");
        world.host.reconfigure(world.id(0));
        letTimePass();
        assertThat(world.host.keptBy("fake")).containsExactly(world.id(0));

        List<ByteBuffer> before = batches();
        world.topic.withRecords();
        world.host.reconfigure(world.id(0));
        letTimePass();
        assertMoved(before);
    }

    /** Starts over with new disks, on which a crash keeps a random part of what is not forced. */
    private List<ByteBuffer> prepare(int seed) {
        world.close();
        other = MemoryEngine.named("other");
        world =
                new HandDriven(
                        PartitionOptions.defaults(),
                        new MemoryEngine(),
                        new VolatileFileLayer(seed));
        log = world.withEngine().with(other).open(0);
        append(3, LARGE);
        return batches();
    }

    private void assertRecovers(List<ByteBuffer> before) {
        assertThat(batches()).isEqualTo(before);
        letTimePass();
        assertMoved(before);
        assertThat(other.logs()).hasSize(2);
    }

    @Test
    void survivesAPowerLossAfterEachStep() {
        int steps = 0;
        for (boolean unfinished = true; unfinished; steps++) {
            List<ByteBuffer> before = prepare(steps);
            requestMove("other");
            for (int i = 0; i < steps && unfinished; i++) {
                unfinished = step();
            }
            crash();
            assertRecovers(before);
        }
        assertThat(steps).isGreaterThan(8);
    }

    enum Interruption {
        POWER_LOSS,
        /** The files keep what is not forced, until the power fails in the next opening. */
        KILL_AND_THEN_POWER_LOSS,
        FAILED_WRITE
    }

    /** Ends the process in the middle of a task. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    private boolean runUntilKilled(Runnable work) {
        try {
            work.run();
            return false;
        } catch (Killed _) {
            return true;
        }
    }

    @ParameterizedTest
    @EnumSource
    void survivesAnInterruptionAtEachFileOperation(Interruption how) {
        int operations = 0;
        for (boolean reached = true; reached; operations++) {
            List<ByteBuffer> before = prepare(operations);
            world.topic.movesTo("other");
            world.settle(world.host.reconfigure(world.id(0)));
            var left = new AtomicInteger(operations);
            world.files.faults(
                    (_, path) -> {
                        if (path.contains(".generations") && left.getAndDecrement() == 0) {
                            if (how == Interruption.FAILED_WRITE) {
                                throw new IOException("made to fail");
                            }
                            throw new Killed();
                        }
                    });
            world.topic.withRecords();
            world.host.reconfigure(world.id(0));
            runUntilKilled(() -> runUntilIdleOrKilled(left, how));
            reached = left.get() < 0;
            switch (how) {
                case POWER_LOSS -> crash();
                case KILL_AND_THEN_POWER_LOSS -> restartAndLosePowerAfterADeletion();
                case FAILED_WRITE -> {}
            }
            assertRecovers(before);
        }
        assertThat(operations).isGreaterThan(20);
    }

    /** A future may swallow the error that ends the process. */
    private void runUntilIdleOrKilled(AtomicInteger left, Interruption how) {
        boolean worked = true;
        while (worked && (left.get() >= 0 || how == Interruption.FAILED_WRITE)) {
            worked = step();
        }
    }

    private void restartAndLosePowerAfterADeletion() {
        world.files.killProcess();
        world.restart();
        world.files.faults(
                (_, _) -> {
                    if (world.engine.logs().isEmpty()) {
                        throw new Killed();
                    }
                });
        world.host.open(world.id(0), world.topic, 0);
        runUntilKilled(world.scheduler::runOne);
        world.files.crash(Survival.NOTHING);
        crash();
    }

    @Test
    void aCompactedLogKeepsItsGapsAndRevivesNoDeletedKey() {
        world.topic
                .with("cleanup.policy", "compact")
                .with("segment.ms", "1")
                .with("min.cleanable.dirty.ratio", "0")
                .with("delete.retention.ms", "1");
        world.settle(world.host.reconfigure(world.id(0)));
        for (String record :
                List.of("a=1", "gone=" + LARGE, "b=1", "a=" + LARGE, "b=" + LARGE, "c=1")) {
            world.append(log, CompactionTest.keyed(1_000, record));
            world.settle();
        }
        letTimePass();
        assertThat(baseOffsets()).containsExactly(1L, 3L, 4L, 5L);
        moveFirstChunk();
        world.append(log, CompactionTest.keyed(1_000, "gone="));
        world.append(log, CompactionTest.keyed(1_000, "c=2"));
        // Compaction is due several times between two chunks.
        for (int i = 0; i < 2; i++) {
            world.round();
            world.scheduler.advanceNanos(MINUTE);
        }

        letTimePass();

        assertThat(baseOffsets()).containsExactly(3L, 4L, 7L);
        assertMoved(batches());
    }

    @Test
    void aGenerationThatEndsInAGapIsMoved() throws IOException {
        other.extentBatches = 1;
        append(3, "v");
        world.topic.movesTo("other");
        world.settle(world.host.reconfigure(world.id(0)));
        append(1, "v");
        log.trimming().replace(Objects.requireNonNull(log.storage()), 4, 6, List.of());
        letTimePass();
        List<ByteBuffer> before = batches();
        world.topic.withRecords();
        world.host.reconfigure(world.id(0));
        letTimePass();
        assertMoved(before);
        assertThat(log.generations().getFirst().endOffset()).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 100})
    void gapsGetNoSizeAndNoTimestampThatRetentionWouldCount(int extentBatches) throws IOException {
        other.extentBatches = extentBatches;
        append(9, LARGE);
        for (long gap : List.of(0L, 4L, 10L, 14L)) {
            log.trimming().replace(Objects.requireNonNull(log.storage()), gap, gap + 2, List.of());
        }
        letTimePass();
        List<ByteBuffer> before = batches();
        long size = log.sizeInBytes();

        requestMove("other");
        letTimePass();

        assertMoved(before);
        assertThat(log.sizeInBytes()).isEqualTo(size);
        assertThat(log.extents()).noneMatch(it -> it.maxTimestampMillis() == 0);
    }

    @Test
    void producersAndTransactionsAreKnownAfterwards() {
        world.append(log, TransactionTest.transactional(Batches.by(4, 0, 0, "aborted")));
        log.endTransaction(
                new TransactionMarker(4, (short) 0, false, 0),
                0,
                -1,
                AckLevel.DURABLE,
                world.loop,
                null);
        world.append(log, Batches.by(7, 0, 0, "idempotent"));
        world.append(log, TransactionTest.transactional(Batches.by(5, 0, 0, "open")));
        world.settle();
        List<ByteBuffer> before = batches();
        var aborted = log.abortedTransactions(0, 4);
        requestMove("other");
        letTimePass();
        crash();

        assertMoved(before);
        assertThat(log.abortedTransactions(0, 4)).hasSize(1).isEqualTo(aborted);
        assertThat(log.lastStableOffset()).isEqualTo(3);
        assertThat(world.append(log, Batches.by(7, 0, 0, "idempotent")).duplicate()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 4, 9, 12})
    void recordsThatAreDeletedDuringTheMoveStayDeleted(long start) {
        append(6, LARGE);
        List<ByteBuffer> kept = new ArrayList<>(batches());
        kept.removeIf(it -> BatchHeader.lastOffset(it, 0) < start);
        moveFirstChunk();
        log.trimming().advanceStart(start, refusal -> assertThat(refusal).isNull());

        letTimePass();

        assertMoved(kept);
        crash();
        assertThat(log.logStartOffset()).isEqualTo(start);
        assertThat(other.logs()).hasSize(start == 12 ? 1 : 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "APPEND", "FLUSH", "FORCE"})
    void aFailingTargetKeepsTheOriginalAndIsTriedAgain(MemoryEngine.Failure failure) {
        append(5, LARGE);
        List<ByteBuffer> before = batches();
        moveFirstChunk();
        other.failNext(failure, 1);
        world.settle();

        assertThat(progress("other").problem()).contains("partition 0", "storage engine other");
        assertThat(other.logs()).containsExactly(world.id(0).inGeneration(1));
        assertRecovers(before);
    }

    @Test
    void aTargetThatChangesBytesGetsNoRecords() {
        append(2, "v");
        List<ByteBuffer> before = batches();
        other.garbles = true;
        requestMove("other");
        letTimePass();

        assertThat(progress("other").problem()).contains("returns other data for offset 0");
        other.garbles = false;
        assertRecovers(before);
    }

    @Test
    void aCopyGivesWayWhenTheDiskFills() {
        append(5, LARGE);
        List<ByteBuffer> before = batches();
        moveFirstChunk();
        other.freeBytes = 1 << 20;
        letTimePass();

        assertThat(progress("other").problem()).contains("Free space on its disk");
        assertThat(other.logs()).containsExactly(world.id(0).inGeneration(1));
        other.freeBytes = Long.MAX_VALUE;
        assertRecovers(before);
    }

    @Test
    void aSecondMoveReplacesTheFirst() {
        MemoryEngine third = MemoryEngine.named("third");
        world.with(third);
        append(5, LARGE);
        moveFirstChunk();
        world.append(log, Batches.of("in the second engine"));
        world.round();
        requestMove("third");
        List<ByteBuffer> before = batches();
        letTimePass();

        assertThat(progress("third")).isEqualTo(MoveProgress.COMPLETE);
        assertThat(batches()).hasSize(6).isEqualTo(before);
        assertThat(world.engine.logs()).isEmpty();
        assertThat(other.logs()).isEmpty();
    }

    @Test
    void aMoveBackInTheMiddleKeepsTheOriginal() {
        append(5, LARGE);
        moveFirstChunk();
        world.append(log, Batches.of("in the second engine"));
        world.round();
        List<ByteBuffer> before = batches();
        requestMove("fake");
        letTimePass();
        crash();

        assertThat(progress("fake")).isEqualTo(MoveProgress.COMPLETE);
        assertThat(batches()).hasSize(6).isEqualTo(before);
        assertThat(other.logs()).isEmpty();
    }

    @Test
    void anEngineThatIsNotDurableOnThisNodeGetsNoRecords() {
        world.with(MemoryEngine.forgetting("forgetting"));
        append(2, "v");
        List<ByteBuffer> before = batches();
        world.topic.with(Durability.MEMORY);
        requestMove("forgetting");
        letTimePass();

        assertThat(progress("forgetting").problem()).contains("does not support durability DISK");
        assertThat(world.host.keptBy("fake")).containsExactly(world.id(0));
        assertThat(batches()).isEqualTo(before);
    }

    @Test
    void aChangeOfEngineEndsTheMove() {
        append(5, LARGE);
        List<ByteBuffer> before = batches();
        moveFirstChunk();
        world.topic.movesTo("fake");
        world.host.reconfigure(world.id(0));
        letTimePass();

        assertThat(batches()).isEqualTo(before);
        assertThat(other.logs()).isEmpty();
    }

    @Test
    void aDeletionRemovesTheCopyAndPassesTheTurnOn() {
        append(5, LARGE);
        PartitionLog next = world.open(1);
        world.append(next, Batches.of("v"));
        world.settle();
        moveFirstChunk();
        world.host.reconfigure(world.id(1));
        world.host.delete(world.id(0));
        letTimePass();

        assertThat(world.engine.logs()).isEmpty();
        assertThat(other.logs()).hasSize(2).allMatch(it -> it.partition() == 1);
        assertThat(world.read(next, 0, Visibility.COMMITTED)).containsExactly(0L);
    }

    @Test
    void recordsInMemoryBecomeDurable() {
        world.with(MemoryEngine.forgetting("forgetting"));
        append(1, "on disk");
        world.topic.with(Durability.MEMORY).movesTo("forgetting");
        world.settle(world.host.reconfigure(world.id(0)));
        append(2, "in memory");
        List<ByteBuffer> before = batches();
        requestMove("other");
        letTimePass();
        crash();

        assertThat(before).hasSize(3);
        assertMoved(before);
    }
}
