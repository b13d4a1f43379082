// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Divides the tasks of a connector among nodes. Has no state or side effects. Every move lowers the
 * sum of the squared loads, so the moves come to an end.
 */
final class TaskPlan {
    private TaskPlan() {}

    /**
     * Returns the node of each task, or an empty list if there is none.
     *
     * @param loads the tasks of other connectors on each node that can run this one. The first wins
     *     a tie
     * @param former the previous plan, or an empty list. Its tasks move only to even out the loads
     */
    static <N> List<N> of(
            int tasks, boolean together, SequencedMap<N, Integer> loads, List<N> former) {
        if (loads.isEmpty()) {
            return List.of();
        }
        boolean keeps = former.size() == tasks && loads.keySet().containsAll(former);
        if (together) {
            N idlest = idlest(loads);
            boolean stays = keeps && load(loads, former.getFirst()) == load(loads, idlest);
            return stays ? former : Collections.nCopies(tasks, idlest);
        }
        SequencedMap<N, Integer> planned = new LinkedHashMap<>(loads);
        List<N> plan = new ArrayList<>(tasks);
        for (int i = 0; i < tasks; i++) {
            plan.add(keeps ? former.get(i) : idlest(planned));
            planned.merge(plan.getLast(), 1, Integer::sum);
        }
        balance(plan, planned);
        return plan;
    }

    /** Stops as soon as another connector's node is busier, whose tasks should move next. */
    private static <N> void balance(List<N> plan, SequencedMap<N, Integer> loads) {
        for (boolean moved = false; ; moved = true) {
            N from = Collections.max(plan, Comparator.comparingInt(it -> load(loads, it)));
            N to = idlest(loads);
            if (load(loads, from) - load(loads, to) < 2
                    || (moved && load(loads, from) < Collections.max(loads.values()))) {
                return;
            }
            plan.set(plan.lastIndexOf(from), to);
            loads.merge(from, -1, Integer::sum);
            loads.merge(to, 1, Integer::sum);
        }
    }

    private static <N> N idlest(SequencedMap<N, Integer> loads) {
        return Collections.min(loads.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    private static <N> int load(Map<N, Integer> loads, N node) {
        return loads.getOrDefault(node, 0);
    }
}
