// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares a matcher of many rules, which has an index, with one matcher for each rule. */
final class PatternIndexTest {
    private static final Principal USER = new Principal(TenantId.DEFAULT, "b", false);
    private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2");
    private static final List<Operation> OPERATIONS = List.of(Operation.READ, Operation.WRITE);
    private static final List<String> LEVELS = List.of("a", "b", "ab", "", "$c", "+", "#");
    private static final List<String> FILTER_LEVELS = List.of("a", "b", "ab", "", "+", "{user}");

    private final Random random = new Random(5);

    @Test
    void anIndexMatchesWhatItsRulesMatch() {
        for (int round = 0; round < 200; round++) {
            List<AccessRule> rules = Stream.generate(this::rule).limit(16).toList();
            var all = new RuleMatcher(rules);
            List<RuleMatcher> single = rules.stream().map(List::of).map(RuleMatcher::new).toList();
            for (int i = 0; i < 100; i++) {
                String name = levels(LEVELS, 1 + random.nextInt(5));
                String host = pick(HOSTS);
                int bit = Operations.bit(pick(OPERATIONS));

                assertThat(all.matches(bit, USER, host, null, name))
                        .as("'%s' from %s by %s", name, host, rules)
                        .isEqualTo(
                                single.stream()
                                        .anyMatch(it -> it.matches(bit, USER, host, null, name)));
                assertThat(all.concerns(bit, host))
                        .isEqualTo(single.stream().anyMatch(it -> it.concerns(bit, host)));
            }
        }
    }

    @Test
    void aFilterWithVeryManyLevelsMatchesBesideAnIndex() {
        String deep = "a/".repeat(100);
        List<AccessRule> rules =
                Stream.of("c", "d", "e", "f", "g", "h", "i", "j", deep + "+")
                        .map(it -> rule("*", PatternType.FILTER, it, Operation.READ))
                        .toList();
        var matcher = new RuleMatcher(rules);
        int read = Operations.bit(Operation.READ);

        assertThat(matcher.matches(read, USER, "::1", null, deep + "x")).isTrue();
        assertThat(matcher.matches(read, USER, "::1", null, deep + "x/y")).isFalse();
    }

    private AccessRule rule() {
        String host = random.nextInt(8) == 0 ? HOSTS.getFirst() : "*";
        String start =
                pick(List.of("a", "b", "+")) + "/" + levels(FILTER_LEVELS, random.nextInt(3));
        return random.nextInt(4) == 0
                ? rule(host, PatternType.PREFIX, start.replace('+', 'a'), pick(OPERATIONS))
                : rule(host, PatternType.FILTER, start + pick(List.of("", "/#")), pick(OPERATIONS));
    }

    private static AccessRule rule(String host, PatternType type, String text, Operation allowed) {
        return AccessRule.of(
                TenantId.DEFAULT,
                Effect.ALLOW,
                "User:*",
                host,
                ResourceType.TOPIC,
                type,
                text,
                allowed);
    }

    private String levels(List<String> choices, int count) {
        return Stream.generate(() -> pick(choices)).limit(count).collect(Collectors.joining("/"));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
