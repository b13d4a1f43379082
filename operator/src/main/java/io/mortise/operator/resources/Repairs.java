// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import io.mortise.manifest.Change;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts how often one resource has undone the same drift. This reveals the opponents that {@link
 * Conflicts} cannot see, such as a resource in another namespace or a script. Not thread-safe.
 */
final class Repairs {
    static final int MAX_REPAIRS = 3;
    static final Duration WINDOW = Duration.ofMinutes(5);

    private record Subject(String tenant, String kind, String name) {
        static Subject of(Change change) {
            return new Subject(change.tenant(), change.kind(), change.name());
        }
    }

    private final InstantSource clock;
    private final Map<Subject, List<Instant>> times = new HashMap<>();
    private @Nullable Object inputs;
    private boolean inputsAreNew;

    Repairs(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Begins an apply, and returns those of its changes that were repeated too often.
     *
     * @param current a value that changes with the spec and its Secrets, which resets all counts
     */
    List<Change> contested(Object current, List<Change> changes) {
        inputsAreNew = !current.equals(inputs);
        inputs = current;
        Instant start = clock.instant().minus(WINDOW);
        times.values().forEach(list -> list.removeIf(it -> inputsAreNew || it.isBefore(start)));
        times.values().removeIf(List::isEmpty);
        return changes.stream()
                .filter(it -> times.getOrDefault(Subject.of(it), List.of()).size() >= MAX_REPAIRS)
                .toList();
    }

    /** Counts a change that the broker has confirmed, unless new inputs have asked for it. */
    void record(Change change) {
        if (!inputsAreNew) {
            times.computeIfAbsent(Subject.of(change), _ -> new ArrayList<>()).add(clock.instant());
        }
    }
}
