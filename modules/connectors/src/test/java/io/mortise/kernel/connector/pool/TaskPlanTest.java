// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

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
        assertThat(TaskPlan.of(4, false, loads(2, 0, 1), List.of()))
                .containsExactly("b", "b", "c", "a");
        assertThat(TaskPlan.of(3, true, loads(2, 0, 1), List.of())).containsExactly("b", "b", "b");
        assertThat(TaskPlan.of(1, false, new TreeMap<String, Integer>(), List.of())).isEmpty();
    }

    @Test
    void tasksMoveOnlyToEvenOutTheLoads() {
        assertThat(TaskPlan.of(1, false, loads(1, 1, 1), List.of("b"))).containsExactly("b");
        assertThat(TaskPlan.of(1, false, loads(1, 1, 0), List.of("b"))).containsExactly("c");
        assertThat(TaskPlan.of(2, true, loads(1, 1, 1), List.of("b", "b")))
                .containsExactly("b", "b");
        assertThat(TaskPlan.of(2, true, loads(1, 1, 0), List.of("b", "b")))
                .containsExactly("c", "c");
        assertThat(TaskPlan.of(4, false, loads(0, 0, 9), List.of("a", "a", "a", "a")))
                .contains("b")
                .doesNotContain("c");
    }

    @Test
    void aNodeGivesUpNoMoreThanItsShare() {
        assertThat(TaskPlan.of(2, false, loads(0, 3, 1), List.of("c", "c")))
                .containsExactly("c", "a");
        assertThat(
                        TaskPlan.of(
                                4,
                                false,
                                new TreeMap<>(Map.of("a", 0, "b", 0)),
                                List.of("a", "a", "a", "a")))
                .containsExactly("a", "a", "b", "b");
    }
}
