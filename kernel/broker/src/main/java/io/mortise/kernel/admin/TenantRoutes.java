// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolExchanges;
import io.mortise.spi.security.Operation;

import java.util.HashMap;
import java.util.Map;

/** {@code /tenants}: the tenants that have a topic, a user, a rule or a virtual host. */
public final class TenantRoutes {
    private static final class Counts {
        private int topics;
        private int users;
    }

    private TenantRoutes() {}

    /** Adds the route. */
    public static void add(AdminRouter router, Metadata metadata, RunningProtocols protocols) {
        router.route(
                "GET",
                "/tenants",
                Right.toBroker(Operation.DESCRIBE),
                call -> list(call, metadata.image(), protocols));
    }

    private static Object list(AdminCall call, MetadataImage image, RunningProtocols protocols) {
        Page<Map.Entry<TenantId, Counts>> page = Page.of(call);
        for (Map.Entry<TenantId, Counts> tenant : count(image, protocols).entrySet()) {
            if (page.matches(tenant.getKey().name())) {
                page.offer(tenant.getKey().name(), tenant);
            }
        }
        return page.answer(
                "tenants",
                it ->
                        Map.of(
                                "name",
                                it.getKey().name(),
                                "topics",
                                it.getValue().topics,
                                "users",
                                it.getValue().users));
    }

    private static Map<TenantId, Counts> count(MetadataImage image, RunningProtocols protocols) {
        Map<TenantId, Counts> all = new HashMap<>();
        add(all, TenantId.DEFAULT);
        image.topics()
                .forEach(
                        (_, topic) -> {
                            if (!topic.internal()) {
                                add(all, topic.tenant()).topics++;
                            }
                        });
        image.users().forEach((user, _) -> add(all, user.tenant()).users++);
        image.rules().forEach((_, rule) -> add(all, rule.tenant()));
        for (ProtocolExchanges protocol : protocols.with(ProtocolExchanges.class).values()) {
            protocol.declaredTenants().forEach(tenant -> add(all, tenant));
        }
        return all;
    }

    private static Counts add(Map<TenantId, Counts> all, TenantId tenant) {
        return all.computeIfAbsent(tenant, _ -> new Counts());
    }
}
