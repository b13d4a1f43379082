// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The findings that a request accepts.
 *
 * @param isConfirmation true if the request confirms a preview
 * @param guard gets the findings before each change, and throws if they exceed the preview
 */
public record LinkConsent(
        boolean isForced, boolean isConfirmation, Consumer<List<LinkFinding>> guard) {
    private static final int MAX_NAMED_FINDINGS = 10;

    /** Returns true if the request may go on despite findings. */
    boolean acceptsFindings() {
        return isForced || isConfirmation;
    }

    /** Refuses the request unless it accepts the findings. */
    public void require(String link, List<LinkFinding> findings) {
        if (!acceptsFindings() && !findings.isEmpty()) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "%s. See 'mortise link check %s'. To go on regardless, use --dry-run and --confirm, or --force"
                            .formatted(describe(findings), link));
        }
        guard.accept(findings);
    }

    /** Describes the first findings, each with its remedy. */
    static String describe(List<LinkFinding> findings) {
        int unnamed = findings.size() - MAX_NAMED_FINDINGS;
        return findings.stream()
                        .limit(MAX_NAMED_FINDINGS)
                        .map(LinkFinding::describe)
                        .collect(Collectors.joining("; "))
                + (unnamed > 0 ? "; further findings: " + unnamed : "");
    }
}
