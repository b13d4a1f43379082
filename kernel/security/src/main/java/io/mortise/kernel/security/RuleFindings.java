// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.UserNameBoundary;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Names the stored rules that an operator should review before data of 0.9.0 is upgraded. */
public final class RuleFindings {
    private static final int MAX_FINDINGS = 1_000;

    private RuleFindings() {}

    /** Returns one sentence for each finding, in their sorted order. */
    public static List<String> of(MetadataImage image) {
        return image.rules().values().stream()
                .flatMap(it -> Stream.of(finding(image, it), overlap(image, it), ambiguity(it)))
                .filter(Objects::nonNull)
                .distinct()
                .sorted()
                .limit(MAX_FINDINGS)
                .toList();
    }

    private static @Nullable String finding(MetadataImage image, AccessRule rule) {
        String principal = "%s of tenant '%s'".formatted(rule.principal(), rule.tenant());
        String name = RulePrincipals.name(rule);
        if (rule.effect() == Effect.DENY) {
            return deniesPartOfTopic(rule)
                    ? "%s is denied '%s', so Kafka's and RocketMQ's clients will be refused the topics that can hold such a message"
                            .formatted(principal, rule.pattern())
                    : null;
        } else if (isClusterWildcard(rule)
                && (rule.isForGroup() || Roles.held(image, rule.tenant(), name).isEmpty())) {
            return principal
                    + " has a wildcard rule for the cluster, which will not allow RabbitMQ's"
                    + " management API, the audit log or changes of the broker";
        }
        boolean namesOneUser =
                !rule.isForGroup()
                        && !name.equals(RulePrincipals.EVERYONE)
                        && !name.equals(Principal.ANONYMOUS.name());
        return namesOneUser && image.usersNamed(name).isEmpty()
                ? principal + " has rules, but is not stored: the next user of that name gets them"
                : null;
    }

    private static @Nullable String overlap(MetadataImage image, AccessRule rule) {
        String separator = UserPlaceholder.separator(rule);
        if (rule.effect() == Effect.DENY || separator == null || separator.contains("/")) {
            return null;
        }
        String subject =
                "the pattern '%s' of tenant '%s' will allow nothing"
                        .formatted(rule.pattern(), rule.tenant());
        if (separator.isEmpty()) {
            return subject + ", because it does not delimit {user}";
        }
        List<String> stored =
                image.users().values().stream()
                        .filter(it -> it.tenant().equals(rule.tenant()))
                        .map(StoredUser::name)
                        .filter(it -> !UserNameBoundary.delimits(separator, it))
                        .sorted()
                        .limit(MAX_FINDINGS)
                        .toList();
        return "%s to users whose names contain '%s'%s"
                .formatted(
                        subject,
                        separator,
                        stored.isEmpty() ? "" : ": " + String.join(", ", stored));
    }

    private static @Nullable String ambiguity(AccessRule rule) {
        return UserPlaceholder.needsOwner(rule)
                        && !"".equals(UserPlaceholder.separator(rule))
                        && !UserNameBoundary.hasFixedPosition(rule.pattern())
                ? "the pattern '%s' of tenant '%s' will allow a name to only one user, even if it matches for several"
                        .formatted(rule.pattern(), rule.tenant())
                : null;
    }

    private static boolean deniesPartOfTopic(AccessRule rule) {
        return rule.resourceType() == ResourceType.TOPIC
                && (Operations.denied(rule.operation()) & Operations.bit(Operation.READ)) != 0
                && TopicPrefixRules.mayMatchBelow(rule, CatchAllTopic.NAME);
    }

    private static boolean isClusterWildcard(AccessRule rule) {
        return rule.resourceType() == ResourceType.CLUSTER
                && (rule.patternType() != PatternType.LITERAL || rule.pattern().equals("*"));
    }
}
