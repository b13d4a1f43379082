// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.partition.producer.ProducerStates;

import org.junit.jupiter.api.Test;

final class ProducerStatesTest {
    @Test
    void beyondTheLimitTheLongestSilentExpireUnlessTheirTransactionIsOpen() {
        var states = new ProducerStates();
        states.remember(0, (short) 0, 0, 0, 0, -1, 0, true).open(0);
        int last = ProducerStates.MAX_PRODUCERS + 100;
        for (int id = 1; id <= last; id++) {
            states.remember(id, (short) 0, 0, 0, id, -1, 0, true);
        }

        assertThat(states.size()).isBetween(90_000, ProducerStates.MAX_PRODUCERS);
        assertThat(states.contains(0)).isTrue();
        assertThat(states.contains(1)).isFalse();
        assertThat(states.contains(last - 1_000)).isTrue();
    }
}
