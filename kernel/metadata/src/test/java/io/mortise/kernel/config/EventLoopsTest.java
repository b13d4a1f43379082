// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventLoopsTest {
    @ParameterizedTest
    @CsvSource({
        "1, 4096, 1",
        "2, 64, 2",
        "4, 4096, 2",
        "32, 16384, 16",
        "32, 512, 4",
        "256, 65536, 64"
    })
    void theDefaultFollowsTheCoresWithinTheHeap(int cores, long heapMegabytes, int loops) {
        assertThat(EventLoops.of(cores, heapMegabytes << 20)).isEqualTo(loops);
    }
}
