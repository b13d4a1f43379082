// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.TopicPermission;
import io.mortise.protocol.amqp.host.TopicPermissions;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The routes for {@code /topic-permissions}. */
final class TopicPermissionRoutes {
    private final VirtualHosts hosts;
    private final AccessControl access;

    private TopicPermissionRoutes(ManagementContext inside) {
        this.hosts = inside.hosts();
        this.access = inside.access();
    }

    static void add(Routes routes, ManagementContext inside) {
        TopicPermissionRoutes it = new TopicPermissionRoutes(inside);
        routes.add("GET", "/topic-permissions", it::list);
        routes.add("GET", "/vhosts/{vhost}/topic-permissions", it::list);
        routes.add("GET", "/users/{user}/topic-permissions", it::list);
        routes.add("GET", "/topic-permissions/{vhost}/{user}", it::show);
        routes.add("PUT", "/topic-permissions/{vhost}/{user}", it::put);
        routes.add("DELETE", "/topic-permissions/{vhost}/{user}", it::delete);
        routes.add("DELETE", "/topic-permissions/{vhost}/{user}/{exchange}", it::delete);
    }

    /**
     * Returns the topic permissions of a virtual host, in the format of the API and of definitions.
     */
    static List<Map<String, @Nullable Object>> all(VirtualHosts hosts, TenantId tenant) {
        return hosts.of(tenant).topicPermissions().all().stream()
                .map(
                        it ->
                                ManagementJson.object(
                                        "user", it.user(),
                                        "vhost", VirtualHosts.name(tenant),
                                        "exchange", it.exchange(),
                                        "write", it.write(),
                                        "read", it.read()))
                .toList();
    }

    /** Parses a user's topic permission from a request or from definitions. */
    static TopicPermission of(String user, Fields fields) {
        return new TopicPermission(
                user, fields.text("exchange"), fields.text("write"), fields.text("read"));
    }

    /** Removes a user's topic permissions in a virtual host, and blocks until that is in effect. */
    static void clear(TopicPermissions permissions, String user) {
        for (TopicPermission permission : permissions.all()) {
            if (permission.user().equals(user)) {
                permissions.remove(user, permission.exchange()).toCompletableFuture().join();
            }
        }
    }

    private Object list(Call call) {
        return Listing.of(call.query(), rows(call));
    }

    private List<Map<String, @Nullable Object>> rows(Call call) {
        call.need(Tag.ADMINISTRATOR);
        if (call.has("user")
                && access.users().find(TenantId.DEFAULT, call.variable("user")) == null) {
            throw ApiException.notFound();
        }
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (TenantId tenant : call.hosts(hosts)) {
            rows.addAll(all(hosts, tenant));
        }
        rows.removeIf(it -> call.has("user") && !call.variable("user").equals(it.get("user")));
        return rows;
    }

    private Object show(Call call) {
        List<Map<String, @Nullable Object>> rows = rows(call);
        if (rows.isEmpty()) {
            throw ApiException.notFound();
        }
        return Listing.of(call.query(), rows);
    }

    private Object put(Call call) {
        call.need(Tag.ADMINISTRATOR);
        TenantId tenant = UserRoutes.permitted(call, hosts, access);
        TopicPermission permission = of(call.variable("user"), call.body());
        boolean there = !rows(call).isEmpty();
        hosts.of(tenant).topicPermissions().put(permission).toCompletableFuture().join();
        return Answer.put(!there);
    }

    private Object delete(Call call) {
        show(call);
        String user = call.variable("user");
        call.caller().requireRankOf(user, access);
        TopicPermissions permissions = hosts.of(call.changedHost(hosts)).topicPermissions();
        if (call.has("exchange")) {
            permissions.remove(user, call.variable("exchange")).toCompletableFuture().join();
        } else {
            clear(permissions, user);
        }
        return Answer.NO_CONTENT;
    }
}
