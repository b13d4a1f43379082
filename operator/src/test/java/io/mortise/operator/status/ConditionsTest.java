// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;

final class ConditionsTest {
    @Test
    void onlyAChangedValueMovesTheTransitionTime() {
        List<Condition> first =
                new Conditions(List.of(), 1, Instant.parse("2026-01-01T10:00:00.5Z"))
                        .add("A", true, "One", "")
                        .add("B", true, "One", "")
                        .toList();

        List<Condition> second =
                new Conditions(first, 2, Instant.parse("2026-01-01T11:00:00Z"))
                        .add("A", true, "Two", "")
                        .add("B", false, "Two", "")
                        .toList();

        assertThat(second)
                .map(Condition::getLastTransitionTime)
                .containsExactly("2026-01-01T10:00:00Z", "2026-01-01T11:00:00Z");
        assertThat(second).map(Condition::getObservedGeneration).containsOnly(2L);
    }
}
