// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

class PlaceLimitsTest {
    private final FakeClock clock = new FakeClock();
    private final PlaceLimits limits = new PlaceLimits(2, clock);

    @Test
    void aStalledGroupRefusesFurtherReadersUntilOneLeaves() throws IOException {
        for (int i = 0; i < 8; i++) {
            limits.enter();
        }
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(1));

        assertThatThrownBy(limits::enter)
                .hasMessage("journal group 2 cannot be read (8 reads are waiting for it)");
        limits.leave();
        limits.enter();
    }
}
