// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;

/**
 * RabbitMQ's user tags, which control access to the management API. Each is stored as an access
 * rule on the cluster resource {@code management}.
 */
enum Tag {
    /** Allows all management operations. */
    ADMINISTRATOR(Operation.ALL, Operation.ALTER),
    /** Allows viewing all virtual hosts, connections and nodes. */
    MONITORING(Operation.DESCRIBE, Operation.DESCRIBE),
    /** Allows setting policies in the user's virtual hosts. */
    POLICYMAKER(Operation.ALTER_CONFIGS, Operation.ALTER_CONFIGS),
    /** Allows viewing and changing the resources that the user may access as a client. */
    MANAGEMENT(Operation.DESCRIBE_CONFIGS, Operation.DESCRIBE_CONFIGS);

    /** The name of the cluster resource in the rules for tags. */
    static final String RESOURCE = "management";

    /** The resource prefix for tags that grant no access to the management API. */
    private static final String OTHERS = VirtualHosts.TAG;

    private final Operation granted;
    private final Operation needed;

    Tag(Operation granted, Operation needed) {
        this.granted = granted;
        this.needed = needed;
    }

    String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the operation that a user must be allowed in order to have this tag. */
    Operation needed() {
        return needed;
    }

    /** The rules that give a tag to a user; one that RabbitMQ gives no meaning grants nothing. */
    static List<AccessRule> rules(String tag, String user) {
        for (Tag known : values()) {
            if (known.wireName().equals(tag)) {
                return rules(user, RESOURCE, known.granted);
            }
        }
        return rules(user, OTHERS + tag, Operation.DESCRIBE);
    }

    private static List<AccessRule> rules(String user, String resource, Operation granted) {
        return Grants.of(
                TenantId.DEFAULT,
                user,
                ResourceType.CLUSTER,
                AccessRule.PatternType.LITERAL,
                resource,
                granted);
    }

    /** The tag that a rule stands for, or null. */
    static @Nullable String of(AccessRule rule) {
        if (rule.resourceType() != ResourceType.CLUSTER
                || rule.effect() != AccessRule.Effect.ALLOW) {
            return null;
        } else if (rule.pattern().startsWith(OTHERS)) {
            return rule.pattern().substring(OTHERS.length());
        }
        for (Tag tag : values()) {
            if (rule.pattern().equals(RESOURCE) && rule.operation() == tag.granted) {
                return tag.wireName();
            }
        }
        return null;
    }
}
