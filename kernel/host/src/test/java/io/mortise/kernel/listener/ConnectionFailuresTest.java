// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static io.mortise.kernel.listener.ConnectionFailures.NO_ROUND;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConnectionFailuresTest {
    private final ConnectionFailures failures = new ConnectionFailures();

    @Test
    void threeFailuresInARowCountUntilAConnectionIsServed() {
        failures.established();
        failures.failed(NO_ROUND, "a bug");
        failures.failed(failures.established(), "a bug");
        assertThat(failures.isFailingAll()).isFalse();
        failures.failed(failures.established(), "a bug");
        assertThat(failures.defect()).isEqualTo("a bug");
        failures.established();
        assertThat(failures.isFailingAll()).isFalse();
    }

    @Test
    void failuresAmongServedConnectionsDoNotCount() {
        for (int i = 0; i < 10; i++) {
            failures.established();
            failures.failed(NO_ROUND, "a bug");
            assertThat(failures.isFailingAll()).isFalse();
        }
    }

    @Test
    void failuresOfOlderConnectionsDoNotCount() {
        int round = failures.established();
        for (int i = 0; i < 4; i++) {
            failures.established();
        }
        for (int i = 0; i < 5; i++) {
            failures.failed(round, "a bug");
        }
        assertThat(failures.isFailingAll()).isFalse();
    }
}
