// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.message.DecompressedBatches.Key;
import io.mortise.spi.TopicId;
import io.mortise.spi.testing.FakeClock;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.util.UUID;
import java.util.concurrent.TimeUnit;

final class DecompressedBatchesTest {
    private static final int BATCH_BYTES = 10_000;

    private final FakeClock clock = new FakeClock();
    private final DecompressedBatches cache = new DecompressedBatches(clock, 5 * BATCH_BYTES / 2);

    private static Key key(long offset) {
        return new Key(new PartitionKey(new TopicId(new UUID(1, 1)), 0), offset, 0);
    }

    private boolean keeps(long offset) {
        cache.put(key(offset), Unpooled.wrappedBuffer(new byte[BATCH_BYTES]));
        return cache.find(key(offset)) != null;
    }

    @Test
    void aFullCacheMakesRoomOnlyAtTheCostOfFinishedOrIdleBatches() {
        assertThat(keeps(0)).isTrue();
        assertThat(keeps(1)).isTrue();
        assertThat(keeps(2)).isFalse();

        cache.remove(key(1));
        assertThat(keeps(2)).isTrue();

        clock.advanceNanos(TimeUnit.SECONDS.toNanos(15));
        assertThat(cache.find(key(0))).isNotNull();
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(15));
        assertThat(keeps(3)).isTrue();
        assertThat(cache.find(key(0))).isNotNull();
        assertThat(cache.find(key(2))).isNull();
    }
}
