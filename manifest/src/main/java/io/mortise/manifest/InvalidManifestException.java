// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown if a manifest is malformed, or the broker would refuse a part of it. Nothing has changed.
 */
public final class InvalidManifestException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_LISTED = 100;

    private final transient List<Problem> problems;

    InvalidManifestException(Collection<Problem> problems) {
        this.problems =
                problems.stream()
                        .distinct()
                        .sorted(
                                Comparator.comparing(Problem::source)
                                        .thenComparingInt(Problem::line))
                        .toList();
    }

    InvalidManifestException(Problem problem) {
        this(List.of(problem));
    }

    static void throwIfAny(Collection<Problem> problems) {
        if (!problems.isEmpty()) {
            throw new InvalidManifestException(problems);
        }
    }

    /** Returns all problems, ordered by source and line. */
    public List<Problem> problems() {
        return problems;
    }

    /** Returns the first 100 problems, one on each line. */
    @Override
    public String getMessage() {
        int more = problems.size() - MAX_LISTED;
        return problems.stream()
                        .limit(MAX_LISTED)
                        .map(Problem::toString)
                        .collect(Collectors.joining("\n"))
                + (more > 0 ? "\nand " + more + " more problems" : "");
    }
}
