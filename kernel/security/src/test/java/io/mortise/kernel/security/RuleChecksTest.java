// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What the rules allow. */
final class RuleChecksTest extends SecurityFixture {

    @Test
    void everythingIsAllowedUntilThereIsAUserOrARule() {
        assertThat(may(Principal.ANONYMOUS, Operation.WRITE, "t")).isTrue();
        user("ann", "a");
        assertThat(may(Principal.ANONYMOUS, Operation.WRITE, "t")).isFalse();
        assertThat(may(ANN, Operation.WRITE, "t")).isFalse();
        assertThatThrownBy(() -> done(users.update(TenantId.DEFAULT, "ann", _ -> null)))
                .hasMessageContaining("no user and no rule would remain");
        AccessRule last = rule(Effect.DENY, "User:bob", PatternType.LITERAL, "*", Operation.ALL);
        done(users.remove(TenantId.DEFAULT, "ann"));
        assertThatThrownBy(() -> done(rules.change(List.of(last), List.of())))
                .hasMessageContaining("no user and no rule would remain");
        assertThat(may(Principal.ANONYMOUS, Operation.WRITE, "t")).isFalse();
    }

    @Test
    void literalsCoverTheTopicAndWhatIsBelow() {
        rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "factory", Operation.READ);
        assertThat(may(ANN, Operation.READ, "factory")).isTrue();
        assertThat(may(ANN, Operation.READ, "factory/line1/temp")).isTrue();
        assertThat(may(ANN, Operation.DESCRIBE, "factory")).isTrue();
        assertThat(may(ANN, Operation.READ, "factory2")).isFalse();
        assertThat(may(ANN, Operation.READ, "fac")).isFalse();
        assertThat(may(ANN, Operation.WRITE, "factory")).isFalse();
        assertThat(may(BOB, Operation.READ, "factory")).isFalse();
    }

    @Test
    void regularExpressionsAreFoundAnywhereAndAnEmptyOneNowhere() {
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "act", Operation.READ);
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "^(a|b)$", Operation.WRITE);
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "", Operation.CREATE);
        assertThat(may(ANN, Operation.READ, "factory")).isTrue();
        assertThat(may(ANN, Operation.WRITE, "b")).isTrue();
        assertThat(may(ANN, Operation.WRITE, "ab")).isFalse();
        assertThat(may(ANN, Operation.CREATE, "factory")).isFalse();
        assertThatThrownBy(
                        () ->
                                rule(
                                        Effect.ALLOW,
                                        "User:ann",
                                        PatternType.REGEX,
                                        "(",
                                        Operation.READ))
                .hasMessageContaining("is not a valid regular expression");
    }

    @Test
    void aRegularExpressionThatBacktracksTooLongDeniesAndDoesNotAllow() {
        String name = "a".repeat(26) + "b";
        rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "*", Operation.READ);
        rule(Effect.DENY, "User:ann", PatternType.REGEX, "^(.*a){20}$", Operation.READ);
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "^(.*a){20}$|b", Operation.WRITE);

        assertThat(may(ANN, Operation.READ, name)).isFalse();
        assertThat(may(ANN, Operation.WRITE, name)).isFalse();
        assertThat(may(ANN, Operation.READ, "ab")).isTrue();
        assertThat(may(ANN, Operation.WRITE, "ab")).isTrue();
    }

    private record Device(Principal principal, String host, String id) implements Security.Client {}

    @Test
    void aRuleMaySpeakOfTheClientsId() {
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "^d/", Operation.READ);
        assertThat(security.knowsIds()).isFalse();
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "^d/{client_id}/", Operation.WRITE);
        assertThat(security.knowsIds()).isTrue();
        Device press = new Device(ANN, "", "press.7");
        assertThat(writes(press, "d/press.7/temp")).isTrue();
        assertThat(writes(press, "d/press-7/temp")).isFalse();
        assertThat(writes(press, "d/{client_id}/temp")).isFalse();
        assertThat(may(ANN, Operation.WRITE, "d/press.7/temp")).isFalse();
        assertThat(may(ANN, Operation.WRITE, "d/{client_id}/temp")).isTrue();
    }

    private boolean writes(Device device, String name) {
        return security.allowed(device, Operation.WRITE, ResourceType.TOPIC, name);
    }

    @Test
    void hostsAreAddressesOrNetworks() {
        for (String host : List.of("10.1.0.0/16", "::1", "fd00::/9", "192.168.7.7")) {
            done(
                    rules.add(
                            AccessRule.of(
                                    TenantId.DEFAULT,
                                    Effect.ALLOW,
                                    "User:ann",
                                    host,
                                    ResourceType.TOPIC,
                                    PatternType.LITERAL,
                                    "t",
                                    Operation.READ)));
        }
        for (String in :
                List.of(
                        "10.1.255.3",
                        "::ffff:10.1.2.3",
                        "0:0:0:0:0:0:0:1%lo",
                        "fd7f:0:0:0:0:0:0:1",
                        "192.168.7.7")) {
            assertThat(reads(in)).as(in).isTrue();
        }
        for (String out : List.of("10.2.0.1", "fd80::1", "::2", "192.168.7.8", "somewhere", "")) {
            assertThat(reads(out)).as(out).isFalse();
        }
    }

    private boolean reads(String host) {
        return security.allowed(ANN, host, Operation.READ, ResourceType.TOPIC, "t");
    }

    @Test
    void rulesChangeTogether() {
        AccessRule read = rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "t", Operation.READ);
        AccessRule write =
                rule(Effect.ALLOW, "User:bob", PatternType.LITERAL, "t", Operation.WRITE);
        done(rules.remove(write.id(), null));
        long before = security.version();
        done(rules.change(List.of(read), List.of(write)));
        assertThat(security.version()).isEqualTo(before + 1);
        assertThat(rules.all(TenantId.DEFAULT)).containsExactly(write);
        done(rules.change(List.of(read, write), List.of(write)));
        assertThat(rules.all(TenantId.DEFAULT)).containsExactly(write);
    }

    @Test
    void denyWins() {
        rule(Effect.ALLOW, "User:*", PatternType.PREFIX, "fac", Operation.ALL);
        rule(Effect.DENY, "User:bob", PatternType.FILTER, "factory/+/secret", Operation.READ);
        assertThat(may(ANN, Operation.READ, "factory/1/secret")).isTrue();
        assertThat(may(BOB, Operation.READ, "factory/1/secret")).isFalse();
        assertThat(may(BOB, Operation.WRITE, "factory/1/secret")).isTrue();
        assertThat(may(BOB, Operation.READ, "factory/1/temp")).isTrue();
        AccessRule all = rule(Effect.DENY, "User:*", PatternType.LITERAL, "*", Operation.ALL);
        assertThat(may(ANN, Operation.READ, "factory/1/temp")).isFalse();
        done(rules.remove(all.id(), null));
        assertThat(may(ANN, Operation.READ, "factory/1/temp")).isTrue();
    }

    @Test
    void rulesHoldForTheirHostTenantAndResourceType() {
        done(
                rules.add(
                        AccessRule.of(
                                TenantId.DEFAULT,
                                Effect.ALLOW,
                                "User:ann",
                                "10.0.0.1",
                                ResourceType.GROUP,
                                PatternType.LITERAL,
                                "g",
                                Operation.READ)));
        assertThat(security.allowed(ANN, "10.0.0.1", Operation.READ, ResourceType.GROUP, "g"))
                .isTrue();
        assertThat(security.allowed(ANN, "10.0.0.2", Operation.READ, ResourceType.GROUP, "g"))
                .isFalse();
        assertThat(security.allowed(ANN, "10.0.0.1", Operation.READ, ResourceType.TOPIC, "g"))
                .isFalse();
        Principal elsewhere = new Principal(new TenantId("other"), "ann", false);
        assertThat(security.allowed(elsewhere, "10.0.0.1", Operation.READ, ResourceType.GROUP, "g"))
                .isFalse();
    }

    /** Compiled rules against a plain reading of the same rules. */
    @Test
    void agreesWithASimpleModel() {
        Random random = new Random(9);
        String[] names = {"a", "b", "a/b", "a/c", "ab", "b/a/c", "*"};
        String[] filters = {"#", "a/#", "+/b", "b/+/c"};
        String[] regexes = {"", "b", "^a$", "/"};
        List<AccessRule> all = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            PatternType type = PatternType.values()[random.nextInt(4)];
            String[] patterns =
                    switch (type) {
                        case FILTER -> filters;
                        case REGEX -> regexes;
                        case LITERAL, PREFIX -> names;
                    };
            String[] principals = {"User:ann", "User:bob", "User:*"};
            all.add(
                    rule(
                            random.nextInt(4) == 0 ? Effect.DENY : Effect.ALLOW,
                            principals[random.nextInt(3)],
                            type,
                            patterns[random.nextInt(patterns.length)],
                            random.nextBoolean() ? Operation.READ : Operation.WRITE));
            for (Principal principal : List.of(ANN, BOB)) {
                for (String name : names) {
                    for (Operation operation : List.of(Operation.READ, Operation.WRITE)) {
                        assertThat(may(principal, operation, name))
                                .as("%s %s %s after %s", principal, operation, name, all)
                                .isEqualTo(model(all, principal, operation, name));
                    }
                }
            }
            if (i % 10 == 9) {
                rule(Effect.ALLOW, "User:nobody", PatternType.LITERAL, "x", Operation.ALL);
                all.forEach(rule -> done(remove(rule)));
                all.clear();
            }
        }
    }

    private CompletionStage<Void> remove(AccessRule rule) {
        return rules.all(TenantId.DEFAULT).contains(rule)
                ? rules.remove(rule.id(), null)
                : CompletableFuture.completedFuture(null);
    }

    private static boolean model(
            List<AccessRule> all, Principal principal, Operation operation, String name) {
        boolean allowed = false;
        for (AccessRule rule : all) {
            boolean matches =
                    (rule.principal().equals("User:*")
                                    || rule.principal().equals("User:" + principal.name()))
                            && rule.operation() == operation
                            && switch (rule.patternType()) {
                                case PREFIX -> name.startsWith(rule.pattern());
                                case FILTER -> RuleMatcher.matchesFilter(rule.pattern(), name);
                                case REGEX ->
                                        !rule.pattern().isEmpty()
                                                && name.matches(".*(" + rule.pattern() + ").*");
                                case LITERAL ->
                                        rule.pattern().equals("*")
                                                || name.equals(rule.pattern())
                                                || name.split("/")[0].equals(rule.pattern());
                            };
            if (matches && rule.effect() == Effect.DENY) {
                return false;
            }
            allowed |= matches;
        }
        return allowed;
    }

    @Test
    void theVersionMovesWithEveryAnswerThatMayHaveChanged() {
        long before = security.version();
        AccessRule rule = rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "t", Operation.READ);
        long added = security.version();
        assertThat(added).isGreaterThan(before);
        rule(Effect.ALLOW, "User:bob", PatternType.LITERAL, "t", Operation.READ);
        added = security.version();
        done(rules.remove(rule.id(), null));
        long removed = security.version();
        assertThat(removed).isGreaterThan(added);
        user("ann", "a");
        long closed = security.version();
        assertThat(closed).as("with a user, what is not allowed is denied").isGreaterThan(removed);
        user("bob", "b");
        assertThat(security.version()).as("another user changes no rule").isEqualTo(closed);
        done(users.remove(TenantId.DEFAULT, "ann"));
        assertThat(security.version()).isGreaterThan(closed);
        long welcome = security.version();
        user("ann", "c");
        assertThat(security.version()).isGreaterThan(welcome);
    }
}
