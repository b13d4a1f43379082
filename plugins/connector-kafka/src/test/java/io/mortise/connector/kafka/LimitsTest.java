// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** How batches and fetches follow the speed of the line. */
class LimitsTest {
    private final BatchLimit batches = new BatchLimit(Duration.ofSeconds(30));

    /** Sends full batches with 0.6 s of round trips each, and returns the seconds of the last. */
    private double send(int count, double bytesPerSecond) {
        double seconds = 0;
        for (int i = 0; i < count; i++) {
            seconds = 0.6 + batches.bytes() / bytesPerSecond;
            batches.succeeded(batches.bytes(), (long) (seconds * 1e9));
        }
        return seconds;
    }

    @Test
    void batchesLastManyRoundTripsButEndBeforeTheTimeout() {
        assertThat(send(3, 32_000)).isBetween(5.0, 7.0);
        assertThat(send(3, 10_000)).isBetween(5.0, 7.0);
        send(3, 100e6);
        assertThat(batches.bytes()).isGreaterThan(8 << 20);
        batches.failed();
        assertThat(send(1, 32_000)).isLessThan(7);
    }

    @Test
    void repeatedFailuresHalveTheBatch() {
        long first = batches.bytes();
        batches.failed();
        batches.failed();
        assertThat(batches.bytes()).isEqualTo(first / 4);
    }

    @Test
    void fetchesShrinkOnlyWhileAResponseTrickles() {
        var fetches = new FetchLimit(16 << 20);
        assertThat(fetches.adjust(0, 0)).as("an outage").isFalse();
        assertThat(fetches.adjust(480_000, 0)).as("an incomplete response").isTrue();
        assertThat(fetches.bytes()).isEqualTo(160_000);
        assertThat(fetches.adjust(960_000, 3)).as("fitting responses").isFalse();
        assertThat(fetches.adjust(100_000_000, 600)).as("a fast line").isTrue();
        assertThat(fetches.bytes()).isEqualTo(16 << 20);
    }
}
