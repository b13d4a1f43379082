// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the rules deny one user, whether or not any rule allows it. The grants of a user who is not
 * stored may depend on a login, so only denials can be checked in its absence. Immutable.
 */
public final class Denials {
    private final RuleBook rules;
    private final Principal user;
    private final List<String> groups;
    private final String host;

    Denials(RuleBook rules, Principal user, List<String> groups, String host) {
        this.rules = rules;
        this.user = user;
        this.groups = List.copyOf(groups);
        this.host = host;
    }

    /** Returns true if the operation is denied on a resource. */
    public boolean cover(Operation operation, ResourceType type, String name) {
        Predicate<String> denied = rules.denials(user, groups, host, operation, type, _ -> true);
        return denied != null && denied.test(name);
    }

    /** Returns true if the operation is denied on a topic, or on anything that it may hold. */
    public boolean reachTopic(Operation operation, String topic) {
        return cover(operation, ResourceType.TOPIC, topic)
                || rules.deniesPartOf(user, groups, host, operation, topic)
                || (operation == Operation.WRITE
                        && rules.deniesDestination(user, groups, host, topic))
                || (operation == Operation.READ
                        && CopyRules.holdsCopies(topic)
                        && rules.withholdsCopies(user, groups, host, null, topic));
    }

    /** Like {@link #reachTopic}, for any topic with the prefix, including future ones. */
    public boolean reachTopics(Operation operation, String prefix) {
        AccessRule everything =
                AccessRule.of(
                        user.tenant(),
                        AccessRule.Effect.ALLOW,
                        AccessRule.USER + RulePrincipals.EVERYONE,
                        "*",
                        ResourceType.TOPIC,
                        AccessRule.PatternType.LITERAL,
                        "*",
                        Operation.ALL);
        List<AccessRule> granting =
                Stream.concat(rules.rulesOf(user, groups), Stream.of(everything)).toList();
        return !TopicPrefixRules.allow(granting, user, groups, host, operation, prefix)
                || (operation == Operation.WRITE
                        && rules.mayDenyDestinationOfTopics(user, groups, host, prefix))
                || (operation == Operation.READ && reachCopies(prefix));
    }

    private boolean reachCopies(String prefix) {
        return rules.mayDenyOwnerOfTopics(user, groups, host, prefix)
                || Stream.concat(
                                CopyRules.PREFIXES.stream().filter(it -> it.startsWith(prefix)),
                                Stream.of(prefix + "*").filter(CopyRules::holdsCopies))
                        .anyMatch(it -> rules.withholdsCopies(user, groups, host, null, it));
    }
}
