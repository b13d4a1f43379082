// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SerialNumbersTest {
    @Test
    void aDeliveryIdIsFoundOnBothSidesOfTheWrap() {
        long wrap = 3L << 32;
        assertThat(UnsettledDeliveries.expand(0xFFFFFFFFL, wrap + 5)).isEqualTo(wrap - 1);
        assertThat(UnsettledDeliveries.expand(2, wrap + 5)).isEqualTo(wrap + 2);
        assertThat(UnsettledDeliveries.expand(Integer.MAX_VALUE, 1L << 31))
                .isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void transfersInFlightReduceAGrantAcrossTheWrap() {
        assertThat(OutgoingWindow.remaining(10, 2, 0xFFFFFFFFL)).isEqualTo(7);
        assertThat(OutgoingWindow.remaining(10, Integer.MIN_VALUE, Integer.MAX_VALUE)).isEqualTo(9);
        assertThat(OutgoingWindow.remaining(1, 5, 0)).isZero();
    }
}
