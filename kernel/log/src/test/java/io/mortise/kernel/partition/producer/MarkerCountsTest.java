// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Random;
import java.util.TreeSet;

final class MarkerCountsTest {
    private final MarkerCounts counts = new MarkerCounts();
    private final TreeSet<Long> markers = new TreeSet<>();

    /** Adds markers at irregular distances, and returns the offset after the last. */
    private long add(int count) {
        var random = new Random(1);
        long offset = 0;
        for (int i = 0; i < count; i++) {
            offset += 1 + random.nextInt(i % 1000 < 500 ? 3 : 30);
            counts.add(offset);
            markers.add(offset);
        }
        return offset + 1;
    }

    @Test
    void everyRangeIsExactWhileAllMarkersAreSampled() {
        long end = add(MarkerCounts.MAX_SAMPLES);
        for (long start = 0; start <= end; start++) {
            counts.advanceStart(start);
            for (long to = start; to <= end; to++) {
                assertThat(counts.between(start, to)).isEqualTo(markers.subSet(start, to).size());
            }
        }
    }

    @Test
    void manyMarkersAreCountedExactlyUntilTheStartAdvancesAndCloselyAfterwards() {
        long end = add(20_000);

        assertThat(counts.encodedBytes(true)).isEqualTo(4 + 16 * MarkerCounts.MAX_SAMPLES);
        assertThat(counts.between(0, end)).isEqualTo(20_000);
        for (long start = 0; start < end; start += 997) {
            counts.advanceStart(start);
            assertThat(counts.between(start, end))
                    .isCloseTo(markers.tailSet(start).size(), within(200L));
        }
        counts.advanceStart(end);
        assertThat(counts.between(end, end + 5)).isZero();
    }

    @Test
    void theCountsAreAnOptionalLastFieldOfTheStateFile() {
        PartitionState state = PartitionState.empty(10);
        assertThat(decoded(state).markersBetween(0, 10)).isZero();

        state.transactions().addMarker(3);
        state.transactions().addMarker(7);

        assertThat(decoded(state).markersBetween(0, 10)).isEqualTo(2);
        assertThat(decoded(state).markersBetween(4, 10)).isOne();
    }

    private static Transactions decoded(PartitionState state) {
        return PartitionState.decode(ByteBuffer.wrap(state.encode())).transactions();
    }
}
