// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import io.mortise.manifest.InvalidManifestException;
import io.mortise.operator.resources.ResourcesStatus.FieldProblem;

import java.util.List;

/** The spec cannot be applied. Nothing has changed in the broker. */
final class InvalidSpec extends RuntimeException {
    private final transient List<FieldProblem> problems;

    InvalidSpec(List<FieldProblem> problems) {
        super(problems.getFirst().toString(), null, false, false);
        this.problems = List.copyOf(problems);
    }

    InvalidSpec(String field, String message) {
        this(List.of(new FieldProblem(field, message)));
    }

    /** Returns a manifest's problems, with their fields below {@code spec}. */
    static List<FieldProblem> problemsOf(InvalidManifestException invalid) {
        return invalid.problems().stream()
                .map(
                        it ->
                                new FieldProblem(
                                        it.field().isEmpty() ? "spec" : "spec." + it.field(),
                                        it.message()))
                .toList();
    }

    List<FieldProblem> problems() {
        return problems;
    }
}
