// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Test;

class SpaceReserveTest {
    @Test
    void freesItsSpaceOnAFullDiskAndReturnsWhenThereIsRoom() {
        var disk = new VolatileFileLayer();
        var reserve = new SpaceReserve(disk);
        for (int round = 0; round < 2; round++) {
            disk.capacityBytes(100 << 20);
            reserve.adjust();
            disk.capacityBytes(disk.usedBytes());
            assertThat(disk.usableBytes()).isZero();
            reserve.adjust();
            reserve.adjust();
            assertThat(disk.usableBytes()).isEqualTo(1 << 20);
        }
    }
}
