// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.UUID;

/**
 * What a request would discard, or has discarded.
 *
 * @param count the number of messages, sessions or positions that are discarded at once
 * @param atRisk the number of stored messages to which a lower retention or limit would apply
 * @param findings describe the loss to the user
 * @param bounds identify the loss; see {@link Guard}. They contain neither commas nor spaces
 */
public record Loss(long count, long atRisk, List<String> findings, List<String> bounds) {
    /** Nothing is discarded. */
    public static final Loss NONE = of(0, List.of());

    public Loss {
        findings = List.copyOf(findings);
        bounds = List.copyOf(bounds);
    }

    /** Returns a loss that needs no description beyond its count. */
    public static Loss of(long count, List<String> bounds) {
        return new Loss(count, 0, List.of(), bounds);
    }

    /**
     * Returns a bound for {@link Guard#admit}. It does not reveal its subject, which the caller may
     * not be allowed to see.
     *
     * @param subject identifies what is lost, and must differ for a new resource of the same name
     * @param extent must rise whenever the subject has more to lose
     */
    public static String mark(String subject, long extent) {
        return digest(subject) + ":" + extent;
    }

    static String digest(String subject) {
        return UUID.nameUUIDFromBytes(subject.getBytes(UTF_8)).toString();
    }

    /** Returns a loss with one finding and one {@link #mark}, or none if the count is 0. */
    public static Loss marked(long count, String finding, String subject, long extent) {
        return count == 0
                ? NONE
                : new Loss(count, 0, List.of(finding), List.of(mark(subject, extent)));
    }

    /**
     * Returns the loss by a lower retention or limit. Such a rule also applies to later messages,
     * so its bound only records whether messages were at risk, and whether any were lost at once.
     *
     * @param subject identifies the resource and the change
     */
    public static Loss byRule(String subject, long count, long stored, List<String> findings) {
        return new Loss(
                count,
                stored,
                findings,
                stored == 0 ? List.of() : List.of(mark(subject, Math.min(count, 1))));
    }

    /** Returns the total of several losses, with each finding once. */
    public static Loss sum(List<Loss> losses) {
        return new Loss(
                losses.stream().mapToLong(Loss::count).sum(),
                losses.stream().mapToLong(Loss::atRisk).sum(),
                losses.stream().flatMap(it -> it.findings.stream()).distinct().toList(),
                losses.stream().flatMap(it -> it.bounds.stream()).toList());
    }

    /** Returns a finding that only a preview with the same finding confirms. */
    public static Loss finding(String text) {
        return new Loss(0, 0, List.of(text), List.of(mark(text, 0)));
    }
}
