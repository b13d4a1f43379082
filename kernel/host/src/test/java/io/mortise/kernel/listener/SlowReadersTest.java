// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

final class SlowReadersTest {
    private final FakeScheduler scheduler = new FakeScheduler(new FakeClock());
    private double directFraction = 0.5;

    @Test
    void theLargestBacklogsAreClosedOnlyWhileDirectMemoryIsShort() {
        List<EmbeddedChannel> channels = List.of(unsent(0), unsent(500_000), unsent(2_000_000));
        try (var _ =
                new SlowReaders(
                        channels::forEach,
                        () -> directFraction,
                        8 << 20,
                        scheduler,
                        new TestMetrics())) {
            pass(channels);
            assertThat(channels).allMatch(Channel::isOpen);

            directFraction = 0.8;
            pass(channels);
            assertThat(channels).extracting(Channel::isOpen).containsExactly(true, true, false);
        } finally {
            channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        }
    }

    private void pass(List<EmbeddedChannel> channels) {
        for (int i = 0; i < 4; i++) {
            scheduler.advanceNanos(TimeUnit.MILLISECONDS.toNanos(250));
            channels.forEach(EmbeddedChannel::runPendingTasks);
        }
    }

    private static EmbeddedChannel unsent(int bytes) {
        var channel = new EmbeddedChannel();
        channel.write(Unpooled.wrappedBuffer(new byte[bytes]));
        return channel;
    }
}
