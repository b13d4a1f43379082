// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.tck;

import static io.mortise.spi.record.BatchHeader.LEADER_EPOCH;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mortise.spi.LogId;
import io.mortise.spi.storage.CheckableStorage;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageProblem;
import io.mortise.spi.testing.TestBatches;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Tests corruption of data on the disk. The engine must never return corrupt data, and must still
 * return the data that is intact.
 */
abstract class DamageGroup extends Group {
    private static final int LOGS = 3;

    /** Expected batches of each log. */
    private final List<List<byte[]>> expected = new ArrayList<>();

    private TestEnvironment whole;

    DamageGroup(LogStorageTck kit) {
        super(kit);
    }

    @BeforeEach
    void needsSimulatedFiles() {
        requireSimulatedFiles();
    }

    @BeforeEach
    void fillAndClose() throws IOException {
        requireFiles();
        whole = world(1).open();
        for (int i = 0; i < LOGS; i++) {
            expected.add(new ArrayList<>());
            LogStorage log = whole.log(i, strongest());
            int size = new int[] {300, 3_000, 70_000}[i];
            for (int batch = 0; batch < 24; batch++) {
                expected.get(i).add(TestBatches.append(log, EPOCH, 1, size, batch + i).array());
                whole.round();
            }
        }
        whole.engine().close();
        whole.harness.kill();
    }

    /** Returns a new test environment with a copy of the undamaged disk. */
    private TestEnvironment copy() {
        TestEnvironment copy = world(2);
        copy.files.takeOver(whole.files);
        return copy;
    }

    /**
     * Opens the engine and returns true if every batch can be read. Fails the test if the engine
     * returns incorrect data or omits data without reporting it.
     */
    private boolean serves(TestEnvironment world, String what) {
        try {
            world.open();
        } catch (IOException refused) {
            assertThat(refused).as(what).hasMessageMatching("(?s).+");
            return false;
        }
        boolean all = true;
        for (int i = 0; i < LOGS; i++) {
            all &= servedOf(world, i, what) == expected.get(i).size();
        }
        return all;
    }

    private int servedOf(TestEnvironment world, int number, String what) {
        LogStorage log;
        try {
            log = world.log(number, strongest());
        } catch (IOException refused) {
            return 0;
        }
        assertThat(log.endOffset() == 24 || reports(world))
                .as(
                        what
                                + ": log "
                                + number
                                + " ends at offset "
                                + log.endOffset()
                                + " instead of 24, but the engine reports no damage")
                .isTrue();
        int served = 0;
        for (int offset = 0; offset < Math.min(24, log.endOffset()); offset++) {
            served += serves(log, offset, expected.get(number).get(offset), what) ? 1 : 0;
        }
        return served;
    }

    private static boolean reports(TestEnvironment world) {
        try {
            return world.engine() instanceof CheckableStorage able && !able.check().isEmpty();
        } catch (IOException refused) {
            return true;
        }
    }

    /** An engine that implements {@link CheckableStorage} must report damaged batches. */
    @Test
    void aCheckFindsWhatIsDamaged() throws IOException {
        TestEnvironment intact = copy().open();
        assumeTrue(
                intact.engine() instanceof CheckableStorage,
                "the engine does not implement CheckableStorage");
        assertThat(((CheckableStorage) intact.engine()).check()).isEmpty();
        for (int number = 0; number < LOGS; number++) {
            TestEnvironment world = copy();
            String where = find(world, expected.get(number).get(11), 70);
            world.open();
            LogId id = TestEnvironment.id(number);
            assertThat(((CheckableStorage) world.engine()).check())
                    .as("problems reported by check() for log %s, damaged in %s", id, where)
                    .anyMatch(problem -> id.equals(problem.log()) && covers(problem, 11))
                    .allMatch(problem -> !problem.problem().isEmpty())
                    .allMatch(problem -> !problem.remedy().isEmpty());
            done(world);
        }
    }

    private static boolean covers(StorageProblem problem, long offset) {
        return problem.fromOffset() <= offset && offset < problem.toOffset();
    }

    private boolean serves(LogStorage log, int offset, byte[] batch, String what) {
        try (LogSlice slice = log.read(offset, Long.MAX_VALUE, 1)) {
            byte[] bytes = TestBatches.bytes(slice);
            if (!kit.checksLeaderEpochs() && bytes.length == batch.length) {
                System.arraycopy(batch, LEADER_EPOCH, bytes, LEADER_EPOCH, Integer.BYTES);
            }
            assertThat(bytes).as(what + ", offset " + offset).isEqualTo(batch);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    @Test
    void noFlippedBitIsServed() throws IOException {
        var random = new Random(5);
        List<String> paths = new ArrayList<>(whole.files.files());
        paths.removeIf(path -> length(whole, path) == 0);
        int detected = 0;
        for (int i = 0; i < seeds(150); i++) {
            String path = paths.get(i % paths.size());
            int position = random.nextInt(length(whole, path));
            TestEnvironment world = copy();
            world.files.flipBit(path, position, random.nextInt(8));
            detected +=
                    serves(world, "bit flipped at position " + position + " of " + path) ? 0 : 1;
            done(world);
        }
        assertThat(detected).as("number of flipped bits that the engine detected").isPositive();
    }

    @Test
    void noStrayWriteIsServed() throws IOException {
        var random = new Random(6);
        List<String> paths = new ArrayList<>(whole.files.files());
        paths.removeIf(path -> length(whole, path) < 1024);
        for (int i = 0; i < seeds(60); i++) {
            String from = paths.get(random.nextInt(paths.size()));
            String to = paths.get(i % paths.size());
            TestEnvironment world = copy();
            int source = random.nextInt(length(whole, from) / 512) * 512;
            int target = random.nextInt(length(whole, to) / 512) * 512;
            byte[] sector = new byte[512];
            System.arraycopy(
                    whole.files.bytes(from),
                    source,
                    sector,
                    0,
                    Math.min(512, length(whole, from) - source));
            world.files.damage(to, target, sector);
            serves(
                    world,
                    source
                            + " is the position in "
                            + from
                            + " of a sector that was misdirected to position "
                            + target
                            + " in "
                            + to);
            done(world);
        }
    }

    @Test
    void noLostSectorIsServed() throws IOException {
        var random = new Random(7);
        List<String> paths = new ArrayList<>(whole.files.files());
        paths.removeIf(path -> length(whole, path) == 0);
        for (int i = 0; i < seeds(60); i++) {
            String path = paths.get(i % paths.size());
            int position = random.nextInt((length(whole, path) + 511) / 512) * 512;
            TestEnvironment world = copy();
            world.files.damage(path, position, new byte[512]);
            serves(world, "sector zeroed at position " + position + " of " + path);
            done(world);
        }
    }

    @Test
    void aBadBatchIsRefusedAndItsNeighboursAreServed() throws IOException {
        for (int number = 0; number < LOGS; number++) {
            int last = expected.get(number).get(11).length - 1;
            for (int at : new int[] {3, 10, 16, 20, 40, 61, last}) {
                damageOne(number, at);
            }
        }
    }

    @Test
    void aBadLeaderEpochIsRefused() throws IOException {
        assumeTrue(kit.checksLeaderEpochs(), "the engine does not check leader epochs");
        for (int number = 0; number < LOGS; number++) {
            damageOne(number, 14);
        }
    }

    /**
     * Flips a bit in byte {@code at} of every copy of a batch on the disk, and returns a
     * description of the damaged locations.
     */
    private static String find(TestEnvironment world, byte[] batch, int at) throws IOException {
        var found = new ArrayList<String>();
        for (String path : world.files.files()) {
            byte[] bytes = world.files.bytes(path);
            for (int from = indexOf(bytes, batch, 0); from >= 0; ) {
                world.files.flipBit(path, from + at, 5);
                found.add(path + " at " + (from + at));
                from = indexOf(bytes, batch, from + 1);
            }
        }
        assumeFalse(found.isEmpty(), "the engine does not store the bytes of a batch contiguously");
        return found.toString();
    }

    private void damageOne(int number, int at) throws IOException {
        TestEnvironment world = copy();
        String where = find(world, expected.get(number).get(11), at);
        String what = "log " + number + ", byte " + at + " of a batch damaged in " + where;
        world.open();
        LogStorage log = world.log(number, strongest());
        assertThatThrownBy(() -> log.read(11, Long.MAX_VALUE, 1).close(), what)
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining(TestEnvironment.id(number).toString());
        log.close();
        for (int other = 0; other < LOGS; other++) {
            int served = servedOf(world, other, what);
            assertThat(served)
                    .as(what + ": number of readable batches in log " + other)
                    .isGreaterThanOrEqualTo(other == number ? 8 : 24);
        }
        done(world);
    }

    @Test
    void bytesThatChangeUnderAnOpenLogAreNotServed() throws IOException {
        for (int number = 0; number < LOGS; number++) {
            TestEnvironment world = copy().open();
            byte[] batch = expected.get(number).get(11);
            LogStorage log = world.log(number, strongest());
            String what = "log " + number + ", damaged in " + find(world, batch, 70);
            serves(log, 11, batch, what);
            for (int offset = 0; offset < 5; offset++) {
                assertThat(serves(log, offset, expected.get(number).get(offset), what))
                        .as(what + ": the intact batch must be readable at offset " + offset)
                        .isTrue();
            }
            done(world);
        }
    }

    @Test
    void whatCanBeMadeAnewIsMadeAnew() throws IOException {
        List<String> made = whole.files.files().stream().filter(kit::rebuilds).toList();
        assumeFalse(made.isEmpty(), "the engine declares no file that it can rebuild");
        for (String path : made) {
            TestEnvironment lost = copy();
            lost.files.delete(path);
            assertThat(serves(lost, "after deleting " + path))
                    .as("all batches must be readable after deleting " + path)
                    .isTrue();
            done(lost);
            TestEnvironment torn = copy();
            torn.files.damage(path, length(torn, path) / 2, new byte[] {1, 2, 3, 4, 5});
            assertThat(serves(torn, "after damaging " + path))
                    .as("all batches must be readable after damaging " + path)
                    .isTrue();
            done(torn);
        }
    }

    private static int length(TestEnvironment world, String path) {
        try {
            return world.files.bytes(path).length;
        } catch (IOException absent) {
            throw new AssertionError(absent);
        }
    }

    private static int indexOf(byte[] all, byte[] part, int from) {
        for (int at = from; at + part.length <= all.length; at++) {
            if (all[at] == part[0]
                    && java.util.Arrays.equals(all, at, at + part.length, part, 0, part.length)) {
                return at;
            }
        }
        return -1;
    }
}
