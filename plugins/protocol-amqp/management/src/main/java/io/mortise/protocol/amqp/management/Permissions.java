// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static io.mortise.protocol.amqp.host.TopicDenials.SHARED_TOPICS;

import io.mortise.protocol.amqp.host.PerlSyntax;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.RegularExpressions;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Converts between RabbitMQ's permissions and access rules of the virtual host's tenant. One rule
 * admits the user, and each of the three permissions has a regular expression rule for queues and
 * one for exchanges. Write or read permission on {@code amq.topic} also applies to the topics that
 * it shares with other protocols.
 */
final class Permissions {
    private static final List<Operation> RIGHTS =
            List.of(Operation.CONFIGURE, Operation.WRITE, Operation.READ);

    private final AccessControl access;

    Permissions(AccessControl access) {
        this.access = access;
    }

    /** The three regular expressions of one user. */
    record Permission(String user, String configure, String write, String read) {
        Map<String, @Nullable Object> json(TenantId tenant) {
            return ManagementJson.object(
                    "user", user,
                    "vhost", VirtualHosts.name(tenant),
                    "configure", configure,
                    "write", write,
                    "read", read);
        }
    }

    /** Returns all permissions in a virtual host, sorted by user. */
    List<Permission> all(TenantId tenant) {
        Map<String, Map<Operation, String>> found = new TreeMap<>();
        for (AccessRule rule : access.rules(tenant)) {
            boolean entrance = isEntrance(rule);
            boolean right = isRight(rule) && rule.resourceType() == ResourceType.QUEUE;
            if (!rule.isForGroup() && (entrance || right)) {
                Map<Operation, String> rights =
                        found.computeIfAbsent(user(rule), _ -> new TreeMap<>());
                rights.put(rule.operation(), entrance ? "" : rule.pattern());
            }
        }
        return found.entrySet().stream()
                .filter(it -> it.getValue().containsKey(Operation.DESCRIBE))
                .map(it -> permission(it.getKey(), it.getValue()))
                .toList();
    }

    private static Permission permission(String user, Map<Operation, String> rights) {
        return new Permission(
                user,
                rights.getOrDefault(Operation.CONFIGURE, ""),
                rights.getOrDefault(Operation.WRITE, ""),
                rights.getOrDefault(Operation.READ, ""));
    }

    @Nullable Permission find(TenantId tenant, String user) {
        return all(tenant).stream().filter(it -> it.user().equals(user)).findFirst().orElse(null);
    }

    /**
     * Validates a permission before it is stored.
     *
     * @throws IllegalArgumentException if the permission is invalid
     */
    static void check(TenantId tenant, Permission permission) {
        PerlSyntax.check("configure", permission.configure());
        PerlSyntax.check("write", permission.write());
        PerlSyntax.check("read", permission.read());
        rules(tenant, permission);
    }

    /**
     * Replaces a user's permission, and blocks until it is in effect.
     *
     * @throws IllegalArgumentException as {@link #check}
     */
    void put(TenantId tenant, Permission permission) {
        check(tenant, permission);
        access.change(of(tenant, permission.user()), rules(tenant, permission))
                .toCompletableFuture()
                .join();
    }

    /** Removes a user's permission, and blocks until the change is in effect. */
    void remove(TenantId tenant, String user) {
        access.change(of(tenant, user), List.of()).toCompletableFuture().join();
    }

    /** Returns the existing rules that represent a user's permission. */
    List<AccessRule> of(TenantId tenant, String user) {
        return access.rules(tenant).stream()
                .filter(
                        rule ->
                                rule.principal().equals(AccessRule.USER + user)
                                        && (isRight(rule) || isShared(rule) || isEntrance(rule)))
                .toList();
    }

    private static String user(AccessRule rule) {
        return rule.principal().substring(AccessRule.USER.length());
    }

    private static boolean isRight(AccessRule rule) {
        boolean known =
                rule.resourceType() == ResourceType.QUEUE
                        || rule.resourceType() == ResourceType.EXCHANGE;
        return known && rule.patternType() == PatternType.REGEX && rule.effect() == Effect.ALLOW;
    }

    private static boolean isShared(AccessRule rule) {
        return rule.resourceType() == ResourceType.TOPIC && rule.pattern().equals(SHARED_TOPICS);
    }

    private static boolean isEntrance(AccessRule rule) {
        return rule.resourceType() == ResourceType.CLUSTER
                && rule.pattern().equals(VirtualHosts.ENTRANCE)
                && rule.operation() == Operation.DESCRIBE
                && rule.effect() == Effect.ALLOW;
    }

    /** Converts a permission to access rules. */
    static List<AccessRule> rules(TenantId tenant, Permission permission) {
        List<AccessRule> rules = new ArrayList<>();
        String user = permission.user();
        rules.addAll(
                Grants.of(
                        tenant,
                        user,
                        ResourceType.CLUSTER,
                        PatternType.LITERAL,
                        VirtualHosts.ENTRANCE,
                        Operation.DESCRIBE));
        Map<Operation, String> patterns =
                Map.of(
                        Operation.CONFIGURE, permission.configure(),
                        Operation.WRITE, permission.write(),
                        Operation.READ, permission.read());
        for (Operation right : RIGHTS) {
            String pattern = Objects.requireNonNull(patterns.get(right));
            rules.addAll(regex(tenant, user, ResourceType.QUEUE, pattern, right));
            rules.addAll(regex(tenant, user, ResourceType.EXCHANGE, pattern, right));
            boolean shared =
                    !pattern.isEmpty()
                            && RegularExpressions.compile(pattern)
                                    .matcher(Exchange.AMQ_TOPIC)
                                    .find();
            if (shared && right != Operation.CONFIGURE) {
                rules.addAll(regex(tenant, user, ResourceType.TOPIC, SHARED_TOPICS, right));
            }
            if (shared && right == Operation.WRITE) {
                rules.addAll(
                        regex(tenant, user, ResourceType.TOPIC, SHARED_TOPICS, Operation.CREATE));
            }
        }
        return rules;
    }

    private static List<AccessRule> regex(
            TenantId tenant, String user, ResourceType type, String pattern, Operation right) {
        return Grants.of(tenant, user, type, PatternType.REGEX, pattern, right);
    }
}
