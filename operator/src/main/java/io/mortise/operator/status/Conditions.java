// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Collects the conditions of one status. A condition keeps its time until its value changes. */
public final class Conditions {
    private final List<Condition> previous;
    private final long generation;
    private final String now;
    private final List<Condition> next = new ArrayList<>();

    /**
     * Begins the status for a generation of a resource that has the conditions {@code previous}.
     */
    public Conditions(List<Condition> previous, long generation, Instant now) {
        this.previous = previous;
        this.generation = generation;
        this.now = now.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns true if a condition is true, and was observed for the given generation. */
    public static boolean holds(List<Condition> conditions, String type, long generation) {
        return conditions.stream()
                .anyMatch(
                        it ->
                                it.getType().equals(type)
                                        && it.getStatus().equals("True")
                                        && Long.valueOf(generation)
                                                .equals(it.getObservedGeneration()));
    }

    /** Adds a condition. Its reason is one word in CamelCase. */
    public Conditions add(String type, boolean holds, String reason, String message) {
        String status = holds ? "True" : "False";
        String since =
                previous.stream()
                        .filter(it -> it.getType().equals(type) && it.getStatus().equals(status))
                        .findFirst()
                        .map(Condition::getLastTransitionTime)
                        .orElse(now);
        next.add(
                new ConditionBuilder()
                        .withType(type)
                        .withStatus(status)
                        .withReason(reason)
                        .withMessage(message)
                        .withObservedGeneration(generation)
                        .withLastTransitionTime(since)
                        .build());
        return this;
    }

    public List<Condition> toList() {
        return List.copyOf(next);
    }
}
