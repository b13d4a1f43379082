// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

final class TaskPlanTest {
    private static SequencedMap<String, Integer> loads(int a, int b, int c) {
        return new TreeMap<>(Map.of("a", a, "b", b, "c", c));
    }

    @Test
    void tasksGoToTheNodesWithTheFewest() {
        assertThat(TaskPlan.of(4, false, loads(2, 0, 1))).containsExactly("b", "b", "c", "a");
        assertThat(TaskPlan.of(3, true, loads(2, 0, 1))).containsExactly("b", "b", "b");
        assertThat(TaskPlan.of(1, false, new TreeMap<String, Integer>())).isEmpty();
    }

    @Test
    void onlyAMoveThatEvensTheLoadsIsCheaper() {
        SequencedMap<String, Integer> others = loads(1, 1, 0);

        assertThat(TaskPlan.cost(List.of("c"), others))
                .isLessThan(TaskPlan.cost(List.of("a"), others))
                .isLessThan(TaskPlan.cost(List.of("b"), others));
        assertThat(TaskPlan.cost(List.of("a"), others))
                .isEqualTo(TaskPlan.cost(List.of("b"), others));
    }
}
