// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static io.mortise.spi.security.Operation.ALL;
import static io.mortise.spi.security.Operation.DELETE;
import static io.mortise.spi.security.Operation.DESCRIBE;
import static io.mortise.spi.security.Operation.DESCRIBE_CONFIGS;
import static io.mortise.spi.security.Operation.READ;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A named set of ordinary access rules. Only the rules are stored: a user has the highest role
 * whose rules are all granted to the user. The sets must therefore never change, or users would
 * lose their roles in an upgrade.
 */
public enum Role {
    /** May view everything and read messages, but not consume from queues or join groups. */
    READER,
    /** May also manage topics, groups, queues, clients and connectors. */
    OPERATOR,
    /** May do everything. */
    ADMINISTRATOR;

    private static final List<ResourceType> OPERATED =
            List.of(
                    ResourceType.TOPIC,
                    ResourceType.GROUP,
                    ResourceType.TRANSACTION,
                    ResourceType.QUEUE,
                    ResourceType.EXCHANGE,
                    ResourceType.CONNECTOR);
    private static final List<ResourceType> ADMINISTERED =
            List.of(ResourceType.PLUGIN, ResourceType.USER, ResourceType.CLUSTER);

    /** Returns the role's name as users write it, in lower case. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the rules that grant this role to a user.
     *
     * @throws IllegalArgumentException if the name is {@code *}, is the anonymous principal's, or
     *     is too long for a rule
     */
    public List<AccessRule> rules(TenantId tenant, String user) {
        if (user.equals("*") || user.equals(Principal.ANONYMOUS.name())) {
            throw new IllegalArgumentException(
                    "'" + user + "' cannot have a role: in rules it stands for other clients");
        }
        List<AccessRule> rules = new ArrayList<>();
        for (ResourceType type : OPERATED) {
            rules.add(rule(tenant, user, type, "*", this == READER ? DESCRIBE : ALL));
        }
        for (ResourceType type : ADMINISTERED) {
            rules.add(rule(tenant, user, type, "*", this == ADMINISTRATOR ? ALL : DESCRIBE));
        }
        if (this == READER) {
            rules.add(rule(tenant, user, ResourceType.TOPIC, "*", READ));
            rules.add(rule(tenant, user, ResourceType.TOPIC, "*", DESCRIBE_CONFIGS));
        } else if (this == OPERATOR) {
            rules.add(rule(tenant, user, ResourceType.CLUSTER, "clients", DELETE));
        }
        return rules;
    }

    private static AccessRule rule(
            TenantId tenant, String user, ResourceType type, String name, Operation operation) {
        return AccessRule.of(
                tenant,
                AccessRule.Effect.ALLOW,
                AccessRule.USER + user,
                "*",
                type,
                AccessRule.PatternType.LITERAL,
                name,
                operation);
    }
}
