// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.PluginDefinitions;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** Which denials keep a user from the topics in which AMQP stores copies. */
final class CopyRulesTest extends SecurityFixture {
    @ParameterizedTest
    @CsvSource({
        "LITERAL, payroll, READ, false",
        "PREFIX, pay, ALL, false",
        "FILTER, payroll/#, READ, false",
        "REGEX, ^\\$SYS|payroll, READ, false",
        "FILTER, payroll/+, READ, false",
        "LITERAL, payroll, WRITE, true",
        "FILTER, $SYS/#, READ, true",
        "LITERAL, amq.direct, READ, true",
        "REGEX, ^(?!amq\\.)pay, READ, true"
    })
    void denialOfAGroup(PatternType type, String pattern, Operation operation, boolean reads) {
        user("ann", "x");
        done(security.memberships().assign(ANN, List.of("guests")));
        rule(Effect.ALLOW, "User:*", PatternType.LITERAL, "*", Operation.ALL);
        rule(Effect.DENY, "Group:guests", type, pattern, operation);

        assertThat(may(ANN, Operation.READ, "amq.default")).isEqualTo(reads);
        assertThat(may(ANN, Operation.READ, "amq.default/q")).isEqualTo(reads);
        if (!reads) {
            assertThat(security.allowedOnTopics(ANN, "::1", Operation.READ, "a")).isFalse();
        }
        assertThat(may(ANN, Operation.WRITE, "amq.default/q")).isTrue();
        assertThat(may(BOB, Operation.READ, "amq.default/q")).isTrue();

        rule(Effect.ALLOW, "User:*", PatternType.PREFIX, "amq.", Operation.READ);
        assertThat(may(ANN, Operation.READ, "amq.default/q")).isTrue();
    }

    @Test
    void theDenialsOfAnAbsentUserIncludeItsFormerGroupsAndTheCopies() {
        rule(Effect.DENY, "Group:temps", PatternType.LITERAL, "payroll/may", Operation.READ);

        Denials denials = security.denialsOf(ANN, "127.0.0.1", List.of("temps"));

        assertThat(List.of("payroll", "amq.default"))
                .allMatch(it -> denials.reachTopic(Operation.READ, it));
        assertThat(List.of("", "pay", "amq."))
                .allMatch(it -> denials.reachTopics(Operation.READ, it));
        assertThat(denials.reachTopic(Operation.READ, "orders")).isFalse();
        assertThat(denials.reachTopics(Operation.READ, "orders")).isFalse();
        assertThat(denials.reachTopics(Operation.WRITE, "")).isFalse();
        assertThat(security.denialsOf(ANN, "127.0.0.1", List.of()).reachTopics(Operation.READ, ""))
                .isFalse();
    }

    @Test
    void aTopicWithoutCopiesIsOpenUntilItsMarkIsRemoved() {
        rule(Effect.ALLOW, "User:*", PatternType.LITERAL, "*", Operation.ALL);
        rule(Effect.DENY, "User:ann", PatternType.LITERAL, "payroll", Operation.READ);
        done(
                new PluginDefinitions(metadata, CopyFreeTopics.OWNER)
                        .replace("copies/default/amq.direct", null, "none"));
        assertThat(may(ANN, Operation.READ, "amq.direct/key")).isTrue();
        assertThat(may(ANN, Operation.READ, "amq.fanout/key")).isFalse();
        long version = security.version();

        done(
                new PluginDefinitions(metadata, CopyFreeTopics.OWNER)
                        .replace("copies/default/amq.direct", "none", null));

        assertThat(may(ANN, Operation.READ, "amq.direct/key")).isFalse();
        assertThat(security.version()).isGreaterThan(version);
    }

    @ParameterizedTest
    @CsvSource({"payroll, false", "amq.direct, false", "$SYS, true"})
    void denialCoversTheTopicsOfRocketMqGroups(String denied, boolean reads) {
        rule(Effect.ALLOW, "User:*", PatternType.LITERAL, "*", Operation.ALL);
        rule(Effect.DENY, "User:ann", PatternType.LITERAL, denied, Operation.READ);

        assertThat(may(ANN, Operation.READ, "rocketmq.retry.g")).isEqualTo(reads);
        assertThat(may(ANN, Operation.READ, "rocketmq.dlq.g/key")).isEqualTo(reads);
        assertThat(security.allowedOnTopics(ANN, "::1", Operation.READ, "rock")).isEqualTo(reads);

        rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "rocketmq.dlq.g", Operation.READ);
        assertThat(may(ANN, Operation.READ, "rocketmq.dlq.g")).isTrue();
        assertThat(may(ANN, Operation.READ, "rocketmq.retry.g")).isEqualTo(reads);
    }

    @ParameterizedTest
    @CsvSource({
        "FILTER, payroll/+/set, true",
        "FILTER, payroll2/+/set, false",
        "REGEX, /set$, true",
        "REGEX, ^pay$, false",
        "REGEX, ^payroll/set$, true",
        "REGEX, ^payroll/{user}/set, true",
        "REGEX, ^plant/{user}/set, false",
        // AMQP's topic permissions, which deny all but the innermost expression.
        "REGEX, ^(?!amq\\.)(?!(?s:.*)(?:.*)), false",
        "REGEX, ^(?!amq\\.)(?!(?s:.*)(?:^pay.*)), false",
        "REGEX, ^(?!amq\\.)(?!(?s:.*)(?:^payroll$)), true",
        "REGEX, ^(?!amq\\.)(?!(?s:.*)(?:^payroll/may)), true"
    })
    void findsTheDenialsToWriteAPartOfATopic(PatternType type, String pattern, boolean found) {
        rule(Effect.DENY, "User:ann", type, pattern, Operation.WRITE);

        assertThat(security.deniesPartOf(ANN, "::1", Operation.WRITE, "payroll")).isEqualTo(found);
        assertThat(security.deniesPartOf(ANN, "::1", Operation.READ, "payroll")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "LITERAL, payroll/may, true",
        "LITERAL, payroll2/may, false",
        "FILTER, +/secret, true",
        "REGEX, secret$, true",
        "REGEX, ^payroll/m.*, true",
        "REGEX, ^payx?roll/may, true",
        "REGEX, ^other|/may, true",
        "REGEX, ^other/.*, false",
        "REGEX, ^\\$SYS, false"
    })
    void findsTheDenialsOfAPartOfATopic(PatternType type, String pattern, boolean found) {
        rule(Effect.DENY, "User:ann", type, pattern, Operation.READ);

        assertThat(security.deniesPartOf(ANN, "::1", Operation.READ, "payroll")).isEqualTo(found);
        assertThat(security.deniesPartOf(BOB, "::1", Operation.READ, "payroll")).isFalse();
    }
}
