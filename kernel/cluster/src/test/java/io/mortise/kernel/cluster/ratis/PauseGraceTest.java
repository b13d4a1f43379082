// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

final class PauseGraceTest {
    private final FakeClock clock = new FakeClock();
    private final PauseGrace grace = new PauseGrace(clock, 1_000);

    private void runTicks(int count) {
        for (int i = 0; i < count; i++) {
            clock.advanceNanos(PauseGrace.TICK_NANOS);
            grace.tick();
        }
    }

    private void pause() {
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(1));
    }

    @Test
    void aMemberThatRunsDelaysNoElection() {
        grace.heardFromLeader();
        runTicks(5);

        assertThat(grace.isActive()).isFalse();
    }

    @Test
    void theGraceLastsOneTimeoutFromTheEndOfThePause() {
        grace.heardFromLeader();
        pause();
        assertThat(grace.isActive()).isTrue();
        runTicks(4);
        assertThat(grace.isActive()).isTrue();
        runTicks(1);
        assertThat(grace.isActive()).isFalse();
    }

    @Test
    void aSilentLeaderGetsOnlyOneGrace() {
        grace.heardFromLeader();
        pause();
        assertThat(grace.isActive()).isTrue();
        pause();
        assertThat(grace.isActive()).isFalse();

        grace.heardFromLeader();
        pause();
        assertThat(grace.isActive()).isTrue();
    }
}
