// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RuleValidatorTest {
    @Test
    void aPrefixIsNoWildcard() {
        assertThat(fault(ResourceType.TOPIC, PatternType.PREFIX, "*")).contains("every name");
        assertThat(fault(ResourceType.GROUP, PatternType.PREFIX, "*")).contains("every name");
        assertThat(fault(ResourceType.TOPIC, PatternType.LITERAL, "*")).isNull();
        assertThat(fault(ResourceType.TOPIC, PatternType.PREFIX, "f")).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"%u/#", "devices/%c", "d/${username}/+", "d/${clientid}", "{client_id}/a"})
    void placeholdersOfOtherBrokersAreSaidToBeNone(String pattern) {
        for (PatternType type : new PatternType[] {PatternType.FILTER, PatternType.LITERAL}) {
            assertThat(fault(ResourceType.TOPIC, type, pattern)).contains("Write {user}");
        }
    }

    @Test
    void whatLooksLikeThemIsTaken() {
        assertThat(fault(ResourceType.TOPIC, PatternType.FILTER, "load/100%/#")).isNull();
        assertThat(fault(ResourceType.TOPIC, PatternType.REGEX, "^devices/{client_id}/")).isNull();
    }

    @Test
    void wildcardsNeedAFilter() {
        assertThat(fault(ResourceType.TOPIC, PatternType.LITERAL, "a/+")).contains("'filter'");
        assertThat(fault(ResourceType.TOPIC, PatternType.FILTER, "a/+")).isNull();
        assertThat(fault(ResourceType.GROUP, PatternType.LITERAL, "a+b")).isNull();
    }

    private static @Nullable String fault(ResourceType resource, PatternType type, String pattern) {
        return RuleValidator.findFault(
                AccessRule.of(
                        TenantId.DEFAULT,
                        AccessRule.Effect.ALLOW,
                        "User:ann",
                        "*",
                        resource,
                        type,
                        pattern,
                        Operation.ALL),
                true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{user}", "{user}$", "^a/{user}", "^{user}.*"})
    void aRegularExpressionMustDelimitTheUserName(String pattern) {
        assertThat(fault(ResourceType.QUEUE, PatternType.REGEX, pattern)).contains("other users");
    }
}
