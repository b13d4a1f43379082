// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Compares the conclusions about all pairs of some rules with the names that the rules match. */
final class RuleComparisonTest {
    private static final List<AccessRule> RULES =
            Stream.of(
                            "literal *",
                            "literal a",
                            "literal ab",
                            "literal a/b",
                            "literal a/b/c",
                            "literal a/{user}",
                            "prefix a",
                            "prefix a/",
                            "prefix a/b",
                            "prefix {user}",
                            "filter #",
                            "filter a/#",
                            "filter a/+",
                            "filter +/b",
                            "filter a/b/#",
                            "filter a/+/c",
                            "filter a/{user}/#",
                            "filter a",
                            "regex ^a/b",
                            "regex b",
                            "regex .*",
                            "regex ^a$",
                            "regex ^ab?")
                    .map(RuleComparisonTest::rule)
                    .toList();
    private static final List<String> NAMES =
            List.of(
                    "a", "b", "ab", "a/", "a/b", "a/bc", "a/c", "ab/b", "b/b", "a/b/c", "a/c/c",
                    "a/b/c/d");
    private static final Principal USER = new Principal(TenantId.DEFAULT, "b", false);

    private static AccessRule rule(String text) {
        String[] words = text.split(" ", -1);
        return AccessRule.of(
                TenantId.DEFAULT,
                AccessRule.Effect.ALLOW,
                "User:*",
                "*",
                ResourceType.TOPIC,
                PatternType.valueOf(words[0].toUpperCase(Locale.ROOT)),
                words[1],
                Operation.READ);
    }

    private static List<String> matches(AccessRule rule) {
        var matcher = new RuleMatcher(List.of(rule));
        int read = Operations.bit(Operation.READ);
        return NAMES.stream().filter(it -> matcher.matches(read, USER, "::1", null, it)).toList();
    }

    @Test
    void noConclusionIsWrong() {
        for (AccessRule held : RULES) {
            for (AccessRule wanted : RULES) {
                if (!held.refersToUserName() && RuleComparison.covers(held, wanted)) {
                    assertThat(matches(held))
                            .as("%s covers %s", held, wanted)
                            .containsAll(matches(wanted));
                }
                if (!RuleComparison.mayOverlap(held, wanted)) {
                    assertThat(matches(held))
                            .as("%s avoids %s", held, wanted)
                            .doesNotContainAnyElementsOf(matches(wanted));
                }
            }
        }
    }

    @Test
    void theUsualRulesOfDevicesAreCovered() {
        for (String held : List.of("literal a", "filter a/#", "prefix a", "literal *")) {
            assertThat(
                            Stream.of(
                                    "literal a/b",
                                    "filter a/b/#",
                                    "filter a/+/c",
                                    "filter a/{user}/#"))
                    .as(held)
                    .allMatch(it -> RuleComparison.covers(rule(held), rule(it)));
        }
        assertThat(RuleComparison.mayOverlap(rule("literal a"), rule("literal ab"))).isFalse();
    }
}
