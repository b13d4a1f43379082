// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

final class FailedLoginsTest {
    private final FakeClock clock = new FakeClock();
    private final FailedLogins failures = new FailedLogins(clock);

    private static InetSocketAddress at(String address) {
        return new InetSocketAddress(address, 1);
    }

    @Test
    void aNetworkOfIpv6CountsAsOneAddress() {
        for (int i = 0; i < 15; i++) {
            failures.refused(at("2001:db8:1:2::" + i));
            failures.refused(at("10.0.0.1"));
        }
        assertThat(failures.recent(at("2001:db8:1:2:ffff::"))).isEqualTo(15);
        assertThat(failures.recent(at("2001:db8:1:3::1"))).isZero();
        assertThat(failures.recent(at("::ffff:10.0.0.1"))).as("mapped").isEqualTo(15);
        assertThat(failures.recent(at("10.0.0.2"))).isZero();
    }

    @Test
    void theWaitGrowsToFiveSecondsAndIsForgotten() {
        long longest = 0;
        for (int i = 0; i < 1_000; i++) {
            long wait = failures.refused(at("127.0.0.1"));
            assertThat(wait).isGreaterThanOrEqualTo(longest);
            longest = wait;
        }
        assertThat(longest).isEqualTo(TimeUnit.SECONDS.toNanos(5));
        clock.advanceNanos(TimeUnit.MINUTES.toNanos(3));
        assertThat(failures.refused(at("127.0.0.1"))).isZero();
    }

    @Test
    void rememberedAddressesAreBounded() {
        failures.refused(at("10.0.0.1"));
        for (int i = 0; i < 10_000; i++) {
            failures.refused(at("10.1." + i / 250 + "." + i % 250));
        }
        assertThat(failures.recent(at("10.0.0.1"))).isZero();
    }
}
