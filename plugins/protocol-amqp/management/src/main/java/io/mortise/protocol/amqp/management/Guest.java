// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.management.Permissions.Permission;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.UserStore.StoredUser;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * RabbitMQ's default user: an administrator with a well-known password, restricted to this machine,
 * as whom clients without credentials act. A broker without users allows everything. The guest is
 * created with the first user, so that the caller who creates that user and running applications
 * are not locked out.
 */
final class Guest {
    static final String NAME = "guest";

    private static final Logger LOG = LoggerFactory.getLogger(Guest.class);
    private static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1");
    private static final List<ResourceType> USED_BY_CLIENTS =
            List.of(
                    ResourceType.TOPIC,
                    ResourceType.GROUP,
                    ResourceType.TRANSACTION,
                    ResourceType.QUEUE,
                    ResourceType.EXCHANGE,
                    ResourceType.CLUSTER);

    private final AccessControl access;
    private final VirtualHosts hosts;

    Guest(AccessControl access, VirtualHosts hosts) {
        this.access = access;
        this.hosts = hosts;
    }

    /** Creates the guest user if there are no users and no rules. Blocks until it is stored. */
    void createIfUnsecured() {
        boolean open =
                access.users().isEmpty()
                        && hosts.all().stream().allMatch(it -> access.rules(it).isEmpty());
        String credential = open ? access.encode(NAME.getBytes(StandardCharsets.UTF_8)) : null;
        if (credential == null) {
            return;
        }
        List<TenantId> shared = hosts.all().stream().filter(it -> !hosts.isIsolated(it)).toList();
        List<AccessRule> rules = new ArrayList<>(withoutCredentials(shared));
        rules.addAll(Tag.rules(Tag.ADMINISTRATOR.wireName(), NAME));
        for (TenantId tenant : shared) {
            rules.addAll(Permissions.rules(tenant, new Permission(NAME, ".*", ".*", ".*")));
        }
        access.change(List.of(), rules).toCompletableFuture().join();
        access.users()
                .put(new StoredUser(TenantId.DEFAULT, NAME, credential))
                .toCompletableFuture()
                .join();
        LOG.info(
                "The first user was created. As in RabbitMQ, the administrator '{}' was created"
                    + " too; clients without credentials act as this user, from this machine only."
                    + " Delete it once another administrator can log in.",
                NAME);
    }

    /**
     * Revokes the permissions that {@link #createIfUnsecured} granted to clients without
     * credentials.
     */
    void forget() {
        access.change(withoutCredentials(hosts.all()), List.of()).toCompletableFuture().join();
    }

    private static List<AccessRule> withoutCredentials(List<TenantId> tenants) {
        List<AccessRule> rules = new ArrayList<>();
        for (TenantId tenant : tenants) {
            for (String host : LOOPBACK) {
                for (ResourceType type : USED_BY_CLIENTS) {
                    rules.add(everything(tenant, host, type));
                }
            }
        }
        return rules;
    }

    private static AccessRule everything(TenantId tenant, String host, ResourceType type) {
        return AccessRule.of(
                tenant,
                Effect.ALLOW,
                AccessRule.USER + Principal.ANONYMOUS.name(),
                host,
                type,
                PatternType.LITERAL,
                "*",
                Operation.ALL);
    }
}
