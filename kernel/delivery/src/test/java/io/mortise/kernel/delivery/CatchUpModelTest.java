// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.CatchUpWorld.Sleeper;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Subscribers that come back at random places get what a scan finds, whatever became of the log:
 * appends, compaction, retention, power loss that took its end, restarts. A seed that fails is run
 * alone with {@code -Dcatchup.seed=N}.
 */
@Tag("no-rerun")
class CatchUpModelTest {
    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 500 : 10;
    private static final int STEPS = 60;
    private static final String[] FILTERS = {
        "t",
        "t/#",
        "t/+",
        "t/a/#",
        "t/a/b",
        "t/+/b",
        "t/a/b/#",
        "t/c/1/x",
        "t/+/2/#",
        "t/c/3/+/y",
        "t/d/4/z/w/v",
        "t/d/5/#",
        "#",
        "+/a/+/x",
        "t//",
        "t/c/+/x"
    };

    @ParameterizedTest
    @ValueSource(ints = {1, 1001})
    void agreesWithAScan(int first) {
        Long only = Long.getLong("catchup.seed");
        for (long seed = first; seed < first + SEEDS; seed++) {
            if (only == null || only == seed) {
                run(seed);
            }
        }
    }

    private static void run(long seed) {
        try {
            new Run(seed).run();
        } catch (AssertionError | RuntimeException failed) {
            throw new AssertionError("seed " + seed + ": " + failed.getMessage(), failed);
        }
    }

    private static final class Run {
        final Random random;
        final CatchUpWorld world = new CatchUpWorld();
        int batches;

        Run(long seed) {
            random = new Random(seed);
            fillAlmostABlock();
        }

        /** What comes behind it crosses the border of a block soon. */
        private void fillAlmostABlock() {
            world.append(Collections.nCopies(60_000 + random.nextInt(6_000), "a"), batches++);
            world.partition.compactKeys();
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            wake();
        }

        private void step() {
            long end = world.partition.highWatermark();
            switch (random.nextInt(16)) {
                case 0, 1, 2, 3, 4 -> append(1 + random.nextInt(3_000));
                case 5, 6 -> append(1 + random.nextInt(20));
                case 7 -> world.partition.cold = random.nextBoolean();
                case 8 -> compact();
                case 9 -> world.restart(end);
                case 10 -> world.restart(end - random.nextLong(1 + end / 4));
                case 11 -> loseEndWhileSomebodyReads(end);
                default -> wake();
            }
        }

        private void append(int count) {
            for (int left = count; left > 0; left -= 2_000) {
                List<String> keys = new ArrayList<>();
                for (int i = 0; i < Math.min(left, 2_000); i++) {
                    keys.add(key());
                }
                world.append(keys, batches++);
            }
        }

        private String key() {
            int device = random.nextInt(3_000);
            return switch (random.nextInt(8)) {
                case 0 -> "a/b";
                case 1 -> "a";
                case 2, 3 -> "c/" + device + "/x";
                case 4 -> "c/" + device + "/x/y";
                case 5 -> "/";
                case 6 -> "not+an+address";
                default -> "d/" + device + "/z/w/v";
            };
        }

        private void compact() {
            if (random.nextBoolean()) {
                world.partition.compactKeys();
            } else {
                long from = world.partition.logStartOffset();
                long to = from + random.nextLong(1 + (world.partition.highWatermark() - from) / 3);
                world.partition.advanceStart(to, world.scheduler::execute, refusal -> {});
            }
        }

        private void wake() {
            long from = random.nextLong(1 + world.partition.highWatermark());
            List<String> filters = filters();
            Sleeper sleeper = world.wake(from, filters);
            world.run(5_000);
            check(sleeper, from, filters);
        }

        private List<String> filters() {
            List<String> filters = new ArrayList<>();
            for (int i = random.nextInt(3); i >= 0; i--) {
                String filter = FILTERS[random.nextInt(FILTERS.length)];
                if (!filters.contains(filter)) {
                    filters.add(filter);
                }
            }
            return filters;
        }

        private void check(Sleeper sleeper, long from, List<String> filters) {
            assertThat(sleeper.done()).as("%s caught up", filters).isTrue();
            assertThat(sleeper.got)
                    .as("%s from %s", filters, from)
                    .isEqualTo(world.scan(from, filters));
            sleeper.end();
        }

        /** What it got beyond the cut comes again with what is there now. */
        private void loseEndWhileSomebodyReads(long end) {
            List<String> filters = filters();
            Sleeper sleeper = world.wake(0, filters);
            for (int i = random.nextInt(20); i > 0; i--) {
                world.scheduler.runOne();
            }
            long cut = end - random.nextLong(1 + end / 4);
            world.partition.loseEnd(cut);
            append(1 + random.nextInt(2_000));
            sleeper.proceed(); // as if something had come for it
            world.run(5_000);
            assertThat(sleeper.done()).as("%s caught up", filters).isTrue();
            Set<String> missing = new LinkedHashSet<>(world.scan(0, filters));
            missing.removeAll(new HashSet<>(sleeper.got));
            assertThat(missing).as("%s around %s", filters, cut).isEmpty();
            sleeper.end();
        }
    }
}
