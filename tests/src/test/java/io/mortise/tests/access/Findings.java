// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Compares what the broker did in one scenario with the model's verdicts, and collects the
 * differences. Not thread-safe.
 */
final class Findings {
    private final List<String> differences = new ArrayList<>();
    private final Map<String, Map<Verdict.Decision, Integer>> checks = new TreeMap<>();

    /** Compares one outcome: a request was accepted, or a message was seen or written. */
    void check(String path, Verdict verdict, boolean happened, Supplier<String> description) {
        checks.computeIfAbsent(path, _ -> new EnumMap<>(Verdict.Decision.class))
                .merge(verdict.decision(), 1, Integer::sum);
        if (verdict.decision() == (happened ? Verdict.Decision.DENY : Verdict.Decision.ALLOW)) {
            differences.add(
                    "%s by %s: %s%s"
                            .formatted(
                                    happened ? "DENIED BUT DONE" : "ALLOWED BUT REFUSED",
                                    path,
                                    description.get(),
                                    verdict.clause() == null ? "" : " [" + verdict.clause() + "]"));
        }
    }

    boolean hasDifferences() {
        return !differences.isEmpty();
    }

    List<String> differences() {
        return List.copyOf(differences);
    }

    /** Returns the number of comparisons for each path and decision. */
    Map<String, Map<Verdict.Decision, Integer>> checks() {
        return Collections.unmodifiableMap(checks);
    }
}
