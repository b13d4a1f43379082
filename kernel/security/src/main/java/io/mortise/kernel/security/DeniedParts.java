// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The topic denials of one user or group, indexed to tell whether they reach into a topic.
 *
 * @param byTopic the denials whose first level is a fixed name, by that name
 * @param others the denials that can reach into several topics
 * @param all all denials, any of which can reach into the catch-all topic
 */
record DeniedParts(
        Map<String, List<AccessRule>> byTopic, List<AccessRule> others, List<AccessRule> all) {
    private static final DeniedParts NONE = new DeniedParts(Map.of(), List.of(), List.of());

    static DeniedParts of(List<AccessRule> rules) {
        List<AccessRule> denials =
                rules.stream()
                        .filter(it -> it.effect() == Effect.DENY)
                        .filter(it -> it.resourceType() == ResourceType.TOPIC)
                        .toList();
        if (denials.isEmpty()) {
            return NONE;
        }
        Map<String, List<AccessRule>> byTopic = new HashMap<>();
        List<AccessRule> others = new ArrayList<>();
        for (AccessRule rule : denials) {
            String first = rule.pattern().split("/", 2)[0];
            if (rule.patternType() == PatternType.REGEX || first.matches(".*[*+#{].*")) {
                others.add(rule);
            } else {
                byTopic.computeIfAbsent(first, _ -> new ArrayList<>()).add(rule);
            }
        }
        return new DeniedParts(byTopic, others, denials);
    }

    /**
     * Returns true if a denial can match an address that a topic can hold. The result may be false
     * if a denial covers the whole topic.
     */
    boolean reachInto(String topic, int operation, Principal user, String host) {
        if (topic.equals(CatchAllTopic.NAME)) {
            return anyReaches(all, topic, operation, user, host);
        }
        return anyReaches(byTopic.getOrDefault(topic, List.of()), topic, operation, user, host)
                || anyReaches(others, topic, operation, user, host);
    }

    private static boolean anyReaches(
            List<AccessRule> denials, String topic, int operation, Principal user, String host) {
        for (int i = 0; i < denials.size(); i++) {
            AccessRule stored = denials.get(i);
            if ((Operations.denied(stored.operation()) & operation) != 0
                    && TopicPrefixRules.coversHost(stored.host(), host)) {
                AccessRule rule =
                        stored.patternType() == PatternType.REGEX
                                ? stored
                                : UserPlaceholder.resolve(stored, user);
                if (rule != null && TopicPrefixRules.mayMatchBelow(rule, topic)) {
                    return true;
                }
            }
        }
        return false;
    }
}
