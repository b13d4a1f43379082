// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** Divides the tasks of a connector among nodes. Has no state or side effects. */
final class TaskPlan {
    private TaskPlan() {}

    /**
     * Returns the node of each task, or an empty list if there is none.
     *
     * @param loads the tasks of other connectors on each node that can run this one. The first wins
     *     a tie
     */
    static <N> List<N> of(int tasks, boolean together, SequencedMap<N, Integer> loads) {
        if (loads.isEmpty()) {
            return List.of();
        }
        SequencedMap<N, Integer> planned = new LinkedHashMap<>(loads);
        List<N> plan = new ArrayList<>(tasks);
        for (int i = 0; i < tasks; i++) {
            N node =
                    together && i > 0
                            ? plan.getFirst()
                            : Collections.min(planned.entrySet(), Map.Entry.comparingByValue())
                                    .getKey();
            plan.add(node);
            planned.merge(node, 1, Integer::sum);
        }
        return plan;
    }

    /**
     * Returns what a plan adds to the sum of the squared loads. A connector moves only to a cheaper
     * plan, so the moves come to an end.
     */
    static <N> long cost(List<N> plan, Map<N, Integer> loads) {
        Map<N, Integer> planned = new HashMap<>(loads);
        long cost = 0;
        for (N node : plan) {
            cost += 2L * planned.merge(node, 1, Integer::sum) - 1;
        }
        return cost;
    }
}
