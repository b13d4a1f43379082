// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Which denials apply to the messages in the catch-all topic. */
final class CatchAllTopicTest extends SecurityFixture {
    @Test
    void agreesWithTheAddressMapping() {
        String names =
                ",a,a.b_c-1,.,..,...,a b,ann@example.org,Grüße,$aws,$SYS,$SYSTEM,$share,$delayed,"
                        + "$exclusive,$queue,$replay,__consumer_offsets,__mortise a";
        List<String> levels = new ArrayList<>(List.of(names.split(",", -1)));
        levels.addAll(List.of("a".repeat(249), "a".repeat(250)));

        assertThat(CatchAllTopic.NAME).isEqualTo(TopicNames.CATCH_ALL);
        for (String level : levels) {
            boolean held = AddressMapping.kind(level) == AddressMapping.Kind.CATCH_ALL;
            assertThat(CatchAllTopic.holds(level)).as(level).isEqualTo(held);
            assertThat(CatchAllTopic.holds(level + "/a b")).as(level).isEqualTo(held);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "LITERAL, mqtt, true",
        "PREFIX, mq, true",
        "FILTER, mqtt/#, true",
        "REGEX, ^mqtt$, true",
        "LITERAL, mqtt/a, false",
        "PREFIX, pay, false",
        "FILTER, +, false",
        "REGEX, ^(?!/home/|news/), false"
    })
    void aDenialThatNamesTheTopicCoversItsAddresses(
            PatternType type, String pattern, boolean covers) {
        rule(Effect.DENY, "User:ann", type, pattern, Operation.READ);

        Predicate<String> denied =
                security.denials(ANN, "::1", Operation.READ, ResourceType.TOPIC, _ -> true);

        assertThat(denied).rejects("news/today").matches(it -> it.test("/home/door") == covers);
    }

    @ParameterizedTest
    @CsvSource({
        "LITERAL, /home/door, true",
        "FILTER, $aws/#, true",
        "LITERAL, orders, true",
        "PREFIX, $, true",
        "REGEX, ^/home, true",
        "REGEX, ^\\$SYS|door, true",
        "FILTER, $SYS/#, false",
        "REGEX, ^\\$SYS, false"
    })
    void aDenialOfAnAddressThatItCanHoldDeniesAPartOfTheTopic(
            PatternType type, String pattern, boolean found) {
        rule(Effect.ALLOW, "User:*", PatternType.LITERAL, "*", Operation.ALL);
        rule(Effect.DENY, "User:ann", type, pattern, Operation.READ);

        assertThat(security.deniesPartOf(ANN, "::1", Operation.READ, "mqtt")).isEqualTo(found);
        assertThat(security.deniesPartOf(BOB, "::1", Operation.READ, "mqtt")).isFalse();
        if (found) {
            assertThat(security.allowedOnTopics(ANN, "::1", Operation.READ, "mq")).isFalse();
        }
        assertThat(security.allowedOnTopics(ANN, "::1", Operation.WRITE, "mq")).isTrue();
    }
}
