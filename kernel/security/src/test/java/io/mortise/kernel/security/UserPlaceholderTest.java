// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static io.mortise.spi.security.AccessRule.Effect.ALLOW;
import static io.mortise.spi.security.AccessRule.Effect.DENY;
import static io.mortise.spi.security.AccessRule.PatternType.FILTER;
import static io.mortise.spi.security.AccessRule.PatternType.LITERAL;
import static io.mortise.spi.security.AccessRule.PatternType.PREFIX;
import static io.mortise.spi.security.AccessRule.PatternType.REGEX;
import static io.mortise.spi.security.Operation.READ;
import static io.mortise.spi.security.Operation.WRITE;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Principal;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.stream.Stream;

/** What {@code {user}} in a rule matches. */
class UserPlaceholderTest extends SecurityFixture {
    private static Principal named(String name) {
        return new Principal(TenantId.DEFAULT, name, false);
    }

    private void allowOwnTopics() {
        rule(ALLOW, "User:*", FILTER, "plant/{user}/#", READ);
        rule(ALLOW, "User:*", LITERAL, "{user}", READ);
        rule(ALLOW, "User:*", PREFIX, "inbox/{user}/", READ);
        rule(ALLOW, "User:*", REGEX, "^state/{user}$", READ);
    }

    private List<String> readable(Principal who, String name) {
        return Stream.of("plant/%s/temp", "%s", "%s/below", "inbox/%s/1", "state/%s")
                .map(it -> it.replace("%s", name))
                .filter(it -> may(who, READ, it))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ann",
                "a.n",
                "a|bob",
                "a\\E|b|\\Q",
                "{user}",
                "{client_id}",
                "[[:alpha:]]",
                "é n"
            })
    void aNameMatchesOnlyItsOwnText(String name) {
        allowOwnTopics();

        assertThat(readable(named(name), name)).hasSize(5);
        for (String other : List.of("bob", "axn", "b", name + "x", "x" + name)) {
            assertThat(readable(named(name), other)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann/temp", "/", "+", "#", "*", "a*", "$SYS"})
    void aNameThatIsNotOnePlainLevelGainsNothing(String name) {
        allowOwnTopics();

        assertThat(readable(named(name), name)).isEmpty();
        assertThat(readable(named(name), "ann")).isEmpty();
        assertThat(security.readRules(named(name))).isEmpty();
        assertThat(security.allowedOnTopics(named(name), "127.0.0.1", READ, "ann")).isFalse();
    }

    @Test
    void anonymousClientsGainNothing() {
        allowOwnTopics();

        assertThat(readable(Principal.ANONYMOUS, "ANONYMOUS")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "a/b", "a#"})
    void aDenialAppliesToEveryName(String name) {
        rule(ALLOW, "User:*", LITERAL, "plant", WRITE);
        rule(DENY, "User:*", FILTER, "plant/{user}/config", WRITE);

        assertThat(may(named(name), WRITE, "plant/" + name + "/config")).isFalse();
        assertThat(may(named(name), WRITE, "plant/bob/config")).isTrue();
    }

    @Test
    void quotedTextInARegularExpressionIsNoPlaceholder() {
        rule(ALLOW, "User:ann", REGEX, "^(\\Q{user}\\E|x\\{user})$", READ);

        assertThat(may(ANN, READ, "{user}")).isTrue();
        assertThat(may(ANN, READ, "x{user}")).isTrue();
        assertThat(may(ANN, READ, "ann")).isFalse();
    }

    @Test
    void sessionsSeeDifferentRulesForDifferentUsers() {
        allowOwnTopics();

        assertThat(security.readRules(ANN).stream().map(AccessRule::pattern))
                .hasSize(4)
                .contains("plant/ann/#", "ann", "inbox/ann/")
                .doesNotContainAnyElementsOf(
                        security.readRules(BOB).stream().map(AccessRule::pattern).toList());
    }

    @ParameterizedTest
    @CsvSource({"PREFIX, {user}-", "REGEX, ^{user}-.*", "REGEX, ^{user}\\-"})
    void twoUsersNeverShareANameByOneRule(AccessRule.PatternType type, String pattern) {
        user("press", "x");
        user("press-7", "x");
        rule(ALLOW, "User:*", type, pattern, READ);

        assertThat(may(named("press"), READ, "press-7-state")).isTrue();
        assertThat(may(named("press-7"), READ, "press-7-state")).isFalse();
        assertThat(security.readRules(named("press-7"))).isEmpty();
        assertThat(RuleFindings.of(metadata.image()))
                .singleElement()
                .asString()
                .endsWith("whose names contain '-': press-7");
    }

    @ParameterizedTest
    @CsvSource({
        "^.*-{user}$, in-press-7, 7, press-7",
        "dev-{user}$, dev-a-dev-b, a-dev-b, b",
        "/{user}/, plant/ann/bob/x, ann, bob",
        "^(in|in-x)-{user}$, in-x-ann, x-ann, ann",
        "^m{user}\\d+$, mann12, ann, ann1",
        "(?i)^m-{user}$, m-ann, ann, Ann"
    })
    void aRegularExpressionGivesANameToOneUser(
            String pattern, String name, String owner, String other) {
        rule(ALLOW, "User:*", REGEX, pattern, READ);

        assertThat(may(named(owner), READ, name)).isTrue();
        assertThat(may(named(other), READ, name)).isFalse();
        assertThat(RuleFindings.of(metadata.image()))
                .anyMatch(it -> it.contains("to only one user"));
    }

    @Test
    void anAlternativeWithoutTheNameAppliesToEveryone() {
        rule(ALLOW, "User:*", REGEX, "^({user}-.*|public.*)$", READ);

        assertThat(may(ANN, READ, "public-news")).isTrue();
        assertThat(may(ANN, READ, "ann-in")).isTrue();
        assertThat(may(ANN, READ, "bob-in")).isFalse();
    }

    @Test
    void aGroupWithTheNameOfTheWildcardAllowsNothing() {
        rule(ALLOW, "User:*", REGEX, "^(?<mortiseUser1>a)-{user}$", READ);

        assertThat(may(ANN, READ, "a-ann")).isFalse();
    }

    @Test
    void aRuleThatDoesNotDelimitTheNameAllowsNothing() {
        rule(ALLOW, "User:*", REGEX, "^{user}.*", READ);

        assertThat(may(ANN, READ, "anna")).isFalse();
        assertThat(RuleFindings.of(metadata.image()))
                .singleElement()
                .asString()
                .contains("does not delimit");
    }

    @ParameterizedTest
    @CsvSource({
        "PREFIX, {user}-in/",
        "PREFIX, {user}-i",
        "LITERAL, {user}-in",
        "REGEX, ^{user}-in$",
        "REGEX, ^{user}(-in)?$"
    })
    void aNameMayContainAPartOfTheSeparator(AccessRule.PatternType type, String pattern) {
        rule(ALLOW, "User:*", type, pattern, READ);

        assertThat(
                        may(
                                named("press-7"),
                                READ,
                                pattern.endsWith("/") ? "press-7-in/a" : "press-7-in"))
                .isTrue();
    }
}
