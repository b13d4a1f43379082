// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the rules of one user or group mean for the topics that can hold copies and dead letters of
 * any other topic: AMQP's own, and those of RocketMQ's groups (docs/internals/security.md). A user
 * who is denied to read another topic reads them only by a rule that names them, unless they are
 * {@link CopyFreeTopics}. So does a user who is denied to read their {@link TopicOwner}.
 *
 * @param denied the denials that follow for such topics
 * @param exceptions the allowing rules that name such topics
 */
record CopyRules(RuleMatcher denied, RuleMatcher exceptions) {
    /** The prefix of AMQP's own topics. */
    static final String AMQP = "amq.";

    /** The prefixes of the retry and dead-letter topics of RocketMQ's groups. */
    private static final List<String> ROCKETMQ = List.of("rocketmq.retry.", "rocketmq.dlq.");

    /** The prefixes of all topics that hold copies. */
    static final List<String> PREFIXES = Stream.concat(Stream.of(AMQP), ROCKETMQ.stream()).toList();

    /** The beginnings of the names that {@code amq.topic} does not share with other protocols. */
    private static final List<String> UNSHARED =
            List.of(AMQP, "$", "__mortise", "__consumer_offsets", "__transaction_state");

    /** Begins an expression that leaves AMQP's topics out, as RabbitMQ's permissions do. */
    private static final String EXCLUSION = "^(?!amq\\.)";

    private static final CopyRules NONE = new CopyRules(RuleMatcher.NONE, RuleMatcher.NONE);

    /** Compiles rules that allow or deny reading. */
    static CopyRules of(List<AccessRule> rules) {
        List<AccessRule> readRules =
                rules.stream().filter(it -> it.resourceType() == ResourceType.TOPIC).toList();
        var compiled =
                new CopyRules(
                        matcher(denials(readRules.stream())),
                        matcher(readRules.stream().filter(CopyRules::isException)));
        return compiled.equals(NONE) ? NONE : compiled;
    }

    private static RuleMatcher matcher(Stream<AccessRule> rules) {
        List<AccessRule> all = rules.toList();
        return all.isEmpty() ? RuleMatcher.NONE : new RuleMatcher(all);
    }

    /** Returns true if a topic or an address can hold copies. Does not allocate. */
    static boolean holdsCopies(String name) {
        return name.startsWith(AMQP) || isOfRocketMq(name);
    }

    /** Returns true for the retry and dead-letter topics of RocketMQ, and their addresses. */
    static boolean isOfRocketMq(String name) {
        for (int i = 0; i < ROCKETMQ.size(); i++) {
            if (name.startsWith(ROCKETMQ.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the denials of the topics with copies that follow from rules about reading. */
    static Stream<AccessRule> denials(Stream<AccessRule> readRules) {
        return readRules
                .filter(it -> it.effect() == Effect.DENY)
                .flatMap(rule -> prefixesWithCopies(rule).map(prefix -> denial(rule, prefix)))
                .distinct();
    }

    private static Stream<String> prefixesWithCopies(AccessRule rule) {
        if (mayBeCopied(rule)) {
            return PREFIXES.stream();
        }
        // A RocketMQ group can also consume one of AMQP's topics.
        return rule.pattern().startsWith(AMQP) ? ROCKETMQ.stream() : Stream.empty();
    }

    private static AccessRule denial(AccessRule cause, String prefix) {
        return AccessRule.of(
                cause.tenant(),
                Effect.DENY,
                cause.principal(),
                cause.host(),
                ResourceType.TOPIC,
                PatternType.PREFIX,
                prefix,
                Operation.READ);
    }

    private static boolean mayBeCopied(AccessRule rule) {
        String pattern = rule.pattern();
        if (rule.patternType() != PatternType.REGEX) {
            return UNSHARED.stream().noneMatch(pattern::startsWith);
        }
        boolean unshared =
                !pattern.contains("|")
                        && (pattern.startsWith("^amq\\.") || pattern.startsWith("^\\$"));
        return !unshared && !pattern.isEmpty() && !pattern.startsWith(EXCLUSION);
    }

    private static boolean isException(AccessRule rule) {
        String anchor = rule.patternType() == PatternType.REGEX ? "^" : "";
        return rule.effect() == Effect.ALLOW
                && (rule.pattern().startsWith(anchor + "amq")
                        || rule.pattern().startsWith(anchor + "rocketmq"));
    }
}
