// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * The topic permissions of one virtual host ({@link VirtualHost#topicPermissions}), stored in the
 * broker's metadata. Permissions for {@code amq.topic} are also stored as {@linkplain
 * SharedTopicRules access rules}, because MQTT and Kafka share its topics. Thread-safe.
 */
public final class TopicPermissions {
    private final TenantId tenant;
    private final Definitions definitions;
    private final AccessControl access;
    private final Map<Key, Compiled> all = new ConcurrentHashMap<>();

    private record Key(String user, String exchange) {}

    private record Compiled(TopicPermission permission, Pattern write, Pattern read) {
        static Compiled of(TopicPermission permission, TenantId tenant) {
            String virtualHost = VirtualHosts.name(tenant);
            return new Compiled(
                    permission,
                    permission.pattern(Operation.WRITE, virtualHost),
                    permission.pattern(Operation.READ, virtualHost));
        }
    }

    TopicPermissions(TenantId tenant, Definitions definitions, AccessControl access) {
        this.tenant = tenant;
        this.definitions = definitions;
        this.access = access;
    }

    /** Returns all permissions, sorted by user and exchange. */
    public List<TopicPermission> all() {
        return all.values().stream()
                .map(Compiled::permission)
                .sorted(
                        Comparator.comparing(TopicPermission::user)
                                .thenComparing(TopicPermission::exchange))
                .toList();
    }

    /**
     * Returns true if the user may use the routing key. Without a permission, all keys are allowed.
     */
    public boolean allow(String user, String exchange, Operation right, String routingKey) {
        if (all.isEmpty()) {
            return true;
        }
        Compiled found = all.get(new Key(user, exchange));
        return found == null
                || (right == Operation.WRITE ? found.write : found.read).matcher(routingKey).find();
    }

    /**
     * Validates a permission before it is stored.
     *
     * @throws IllegalArgumentException if the permission is invalid
     */
    public static void check(TenantId tenant, TopicPermission permission) {
        permission.check(VirtualHosts.name(tenant));
        rules(tenant, permission.user(), permission.exchange(), Compiled.of(permission, tenant));
    }

    /**
     * Adds or replaces a user's permission for an exchange.
     *
     * @return a stage that completes when the permission is in effect
     * @throws IllegalArgumentException as {@link #check}
     */
    public CompletionStage<Void> put(TopicPermission permission) {
        check(tenant, permission);
        Compiled compiled = Compiled.of(permission, tenant);
        String user = permission.user();
        return share(user, permission.exchange(), compiled)
                .thenCompose(_ -> replace(new Key(user, permission.exchange()), permission));
    }

    /** Removes a permission if it exists. The user may then use all routing keys. */
    public CompletionStage<Void> remove(String user, String exchange) {
        return share(user, exchange, null).thenCompose(_ -> replace(new Key(user, exchange), null));
    }

    private CompletionStage<Void> share(String user, String exchange, @Nullable Compiled now) {
        if (!exchange.equals(Exchange.AMQ_TOPIC)) {
            return CompletableFuture.completedFuture(null);
        }
        List<AccessRule> rules = rules(tenant, user, exchange, now);
        return access.change(SharedTopicRules.find(access.rules(tenant), user), rules);
    }

    private static List<AccessRule> rules(
            TenantId tenant, String user, String exchange, @Nullable Compiled now) {
        return now == null || !exchange.equals(Exchange.AMQ_TOPIC)
                ? List.of()
                : SharedTopicRules.of(tenant, user, now.write, now.read);
    }

    /** Replaces a stored permission, and retries after a concurrent change. */
    private CompletionStage<Void> replace(Key key, @Nullable TopicPermission permission) {
        Compiled before = all.get(key);
        return definitions
                .replace(
                        StoredDefinition.name(tenant, key.user, key.exchange),
                        before == null ? null : StoredDefinition.text(before.permission),
                        permission == null ? null : StoredDefinition.text(permission))
                .thenCompose(
                        done ->
                                done
                                        ? CompletableFuture.completedFuture(null)
                                        : replace(key, permission));
    }

    /** Applies a committed change. A null permission is a deletion. */
    void defined(String user, String exchange, @Nullable TopicPermission permission) {
        Key key = new Key(user, exchange);
        if (permission == null) {
            all.remove(key);
        } else {
            all.put(key, Compiled.of(permission, tenant));
        }
    }
}
