// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.SessionStorage;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random publishers, subscribers, slow receivers, full and cold partitions, disconnects, takeovers
 * and crashes; whatever was confirmed must arrive, in order, and exactly once where promised. With
 * a broker node, a crash is a failover, and its stream is cut too.
 */
@Tag("no-rerun")
public abstract class SessionModelSuite {
    /** Opens what the sessions of one run are kept on. */
    protected abstract SessionStorage open(FakeClock clock, FakeScheduler scheduler, long seed);

    World world(int seed) {
        return new World(seed, this::open);
    }

    /** How many runs there are, each from its own seed. */
    protected int runs() {
        return SEEDS;
    }

    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 2_000 : 100;

    @Test
    void nothingPromisedIsLostDoubledOrReordered() {
        for (int seed = 0; seed < runs(); seed++) {
            run(seed, true);
        }
    }

    @Test
    void withoutCrashesNothingComesTwice() {
        for (int seed = 0; seed < runs() / 2; seed++) {
            run(10_000 + seed, false);
        }
    }

    @Test
    void disksThatFailTakeNothingBackThatWasConfirmed() {
        for (int seed = 0; seed < runs() / 2; seed++) {
            run(20_000 + seed, true, true);
        }
    }

    @Test
    void readersOfLittleGetAllOfIt() {
        for (int seed = 0; seed < runs() / 2; seed++) {
            run(30_000 + seed, true, seed % 2 == 0, true);
        }
    }

    @Test
    void transactionsComeWhenTheyCommitAndHoldNothingBack() {
        for (int seed = 0; seed < runs(); seed++) {
            int number = 40_000 + seed;
            try {
                new SessionModelRun(
                                world(number), number, seed % 4 > 0, seed % 4 == 3, seed % 3 == 0)
                        .withTransactions()
                        .go();
            } catch (RuntimeException | AssertionError failed) {
                throw new AssertionError("seed " + number, failed);
            }
        }
    }

    private void run(int seed, boolean crashes) {
        run(seed, crashes, false);
    }

    final void run(int seed, boolean crashes, boolean failures) {
        run(seed, crashes, failures, false);
    }

    private void run(int seed, boolean crashes, boolean failures, boolean little) {
        try {
            new SessionModelRun(world(seed), seed, crashes, failures, little).go();
        } catch (RuntimeException | AssertionError failed) {
            throw new AssertionError("seed " + seed + (crashes ? " with" : " without"), failed);
        }
    }
}
