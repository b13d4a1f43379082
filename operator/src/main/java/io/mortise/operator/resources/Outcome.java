// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import io.mortise.manifest.Change;
import io.mortise.operator.resources.ResourcesStatus.FieldProblem;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The result of one pass, cut to a size that a status can hold. */
record Outcome(Reason reason, String message, List<FieldProblem> problems, List<String> warnings) {
    static final int MAX_ENTRIES = 50;
    static final int MAX_TEXT_LENGTH = 1_000;

    /** The reasons of the condition {@code Ready}. */
    enum Reason {
        APPLIED("Applied"),
        REFUSED("Refused"),
        CONFLICT("Conflict"),
        UNCONFIRMED("Unconfirmed"),
        CONTESTED("Contested"),
        BROKER_UNAVAILABLE("BrokerUnavailable"),
        LOGIN_REFUSED("LoginRefused"),
        BROKER_ERROR("BrokerError"),
        KUBERNETES_ERROR("KubernetesError");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    Outcome {
        message = shorten(message);
        problems =
                problems.stream()
                        .limit(MAX_ENTRIES)
                        .map(it -> new FieldProblem(shorten(it.field()), shorten(it.message())))
                        .toList();
        warnings = warnings.stream().sorted().limit(MAX_ENTRIES).map(Outcome::shorten).toList();
    }

    static Outcome of(Reason reason, @Nullable String message) {
        return new Outcome(reason, String.valueOf(message), List.of(), List.of());
    }

    static Outcome of(Reason reason, List<FieldProblem> problems) {
        String more = problems.size() == 1 ? "" : " (and " + (problems.size() - 1) + " more)";
        return new Outcome(reason, problems.getFirst() + more, problems, List.of());
    }

    /** Lists the deletions that await a confirmation as warnings. */
    static Outcome unconfirmed(String message, List<Change> deletions) {
        return new Outcome(
                Reason.UNCONFIRMED,
                message,
                List.of(),
                deletions.stream()
                        .map(
                                it ->
                                        "pruning would delete the %s '%s'"
                                                .formatted(it.kind(), it.name()))
                        .toList());
    }

    /** Also replaces control characters, so that a message is one line of the log. */
    static String shorten(String text) {
        boolean fits = text.codePointCount(0, text.length()) <= MAX_TEXT_LENGTH;
        String start =
                fits
                        ? text
                        : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_LENGTH - 3))
                                + "...";
        return start.replaceAll("\\p{Cntrl}", " ");
    }
}
