// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.remote.Rebuild;
import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Starts copies and older snapshots of a node on its object store, which fails now and then. */
@Tag("no-rerun")
final class CopiedDiskSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 500 : 20;
    private static final Rebuild.Request REBUILD =
            new Rebuild.Request(null, true, true, _ -> false, _ -> {});

    @Test
    void theOriginalLosesNoRecordWithinADay() {
        for (int seed = 0; seed < SEEDS; seed++) {
            var run = new Run(seed, PlantedDefect.NONE);
            assertThatCode(run::play).as("seed %d", seed).doesNotThrowAnyException();
        }
    }

    @Test
    void findsAStartWithoutAGracePeriod() {
        assertThatThrownBy(
                        () -> {
                            for (int seed = 0; seed < SEEDS; seed++) {
                                new Run(seed, PlantedDefect.START_WITHOUT_GRACE).play();
                            }
                        })
                .hasMessageContaining("a sweep deletes a needed object");
    }

    private static final class Run {
        private static final int COPIES = 4;

        /** A step takes at most 40 minutes, so that a copy runs for less than a day. */
        private static final int STEPS = 30;

        private final FakeClock clock = new FakeClock();
        private final RandomGenerator random;
        private final SimulatedBucket bucket;
        private final TieredNode original;
        private final List<TieredNode> snapshots = new ArrayList<>();

        Run(long seed, PlantedDefect defect) {
            this.random = new SplittableRandom(seed);
            this.bucket = new SimulatedBucket(random, new Trace(false), defect);
            this.original = new TieredNode(clock, random, bucket, false);
        }

        void play() throws IOException {
            original.restart();
            original.append("a");
            original.runSeconds(3);
            for (int i = 0; i < COPIES; i++) {
                steps(random.nextInt(STEPS));
                snapshots.add(original.snapshot());
                steps(random.nextInt(5));
                runCopy((random.nextBoolean() ? snapshots.getLast() : anySnapshot()).snapshot());
                bucket.heal();
                original.restart(); // It empties the caches.
                original.checkRecords();
                original.await(original.service().sync(true));
                if (random.nextBoolean()) {
                    original.life().remote().checkNoOrphans(original::await, false);
                }
            }
            original.kill();
            bucket.heal();
            returnTo(anySnapshot());
        }

        private TieredNode anySnapshot() {
            return snapshots.get(random.nextInt(snapshots.size()));
        }

        private String anyTopic() {
            return List.of("a", "a", "a", "b", "b", "c").get(random.nextInt(6));
        }

        private void steps(int count) throws IOException {
            for (int i = 0; i < count; i++) {
                step(original);
            }
        }

        private void step(TieredNode node) throws IOException {
            bucket.disturb();
            clock.jumpWallMillis(random.nextLong(TimeUnit.MINUTES.toMillis(20)));
            switch (random.nextInt(10)) {
                case 0 -> node.restart();
                case 1, 2, 3 -> node.runSeconds(1 + random.nextInt(3));
                default -> node.append(anyTopic());
            }
        }

        /** The copy's operator does anything but end its grace period. */
        private void runCopy(TieredNode copy) throws IOException {
            copy.restart();
            for (int i = 0; i < STEPS; i++) {
                String topic = anyTopic();
                int choice = random.nextInt(20);
                if (choice == 0 && copy.has(topic)) {
                    copy.delete(topic);
                } else if (choice == 1 && copy.has(topic)) {
                    copy.expire(topic);
                } else if (choice == 2) {
                    copy.await(copy.service().rebuild(REBUILD).handle((_, _) -> true));
                }
                step(copy);
                step(original);
                for (int turns = random.nextInt(100); turns > 0; turns--) {
                    (random.nextBoolean() ? copy : original).life().runOne();
                }
            }
            copy.kill();
        }

        /** The original is lost, and a snapshot regains all the records that it had. */
        private void returnTo(TieredNode snapshot) throws IOException {
            bucket.forgetOwner();
            snapshot.restart();
            snapshot.await(snapshot.service().rebuild(REBUILD));
            snapshot.append("a");
            snapshot.life().remote().checkNoOrphans(snapshot::await, false);
            snapshot.restart();
            snapshot.checkRecords();
            snapshot.kill();
        }
    }
}
