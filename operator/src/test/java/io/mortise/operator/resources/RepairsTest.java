// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.manifest.Change;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;

final class RepairsTest {
    private Instant now = Instant.EPOCH;
    private final Repairs repairs = new Repairs(() -> now);

    @Test
    void theFourthRepairWaitsForTheEndOfTheWindow() {
        for (int i = 0; i < 1 + Repairs.MAX_REPAIRS; i++) {
            assertThat(applies(1, "orders")).isTrue();
        }
        assertThat(applies(1, "orders")).isFalse();
        assertThat(applies(1, "other")).isTrue();

        now = now.plus(Repairs.WINDOW).plusSeconds(1);
        assertThat(applies(1, "orders")).isTrue();
    }

    @Test
    void aChangedSpecOrSecretIsAlwaysApplied() {
        for (int i = 0; i < 1 + Repairs.MAX_REPAIRS; i++) {
            applies(1, "orders");
        }
        for (int inputs = 2; inputs < 10; inputs++) {
            assertThat(applies(inputs, "orders")).isTrue();
        }
    }

    private boolean applies(int inputs, String topic) {
        var change = new Change(Change.Action.UPDATE, "default", "topic", topic, List.of());
        boolean allowed = repairs.contested(inputs, List.of(change)).isEmpty();
        if (allowed) {
            repairs.record(change);
        }
        return allowed;
    }
}
