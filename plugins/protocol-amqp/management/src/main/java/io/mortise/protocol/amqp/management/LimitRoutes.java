// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.Limits;
import io.mortise.protocol.amqp.session.Limits.Subject;
import io.mortise.protocol.amqp.session.Limits.What;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The routes for {@code /vhost-limits} and {@code /user-limits}. */
final class LimitRoutes {
    private static final Set<What> OF_HOSTS = EnumSet.of(What.CONNECTIONS, What.QUEUES);
    private static final Set<What> OF_USERS = EnumSet.of(What.CONNECTIONS, What.CHANNELS);

    private final VirtualHosts hosts;
    private final Limits limits;
    private final AccessControl access;

    private LimitRoutes(ManagementContext inside) {
        this.hosts = inside.hosts();
        this.limits = inside.usage().limits();
        this.access = inside.access();
    }

    static void add(Routes routes, ManagementContext inside) {
        LimitRoutes limits = new LimitRoutes(inside);
        routes.list("/vhost-limits", limits::ofHosts);
        routes.add("PUT", "/vhost-limits/{vhost}/{name}", limits::limitHost);
        routes.add("DELETE", "/vhost-limits/{vhost}/{name}", limits::limitHost);
        routes.add("GET", "/user-limits", limits::ofUsers);
        routes.add("GET", "/user-limits/{user}", limits::ofUsers);
        routes.add("PUT", "/user-limits/{user}/{name}", limits::limitUser);
        routes.add("DELETE", "/user-limits/{user}/{name}", limits::limitUser);
    }

    private Object ofHosts(Call call) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (TenantId tenant : call.hosts(hosts)) {
            String name = VirtualHosts.name(tenant);
            add(rows, "vhost", name, limits.of(Subject.VIRTUAL_HOST, name));
        }
        return Listing.of(call.query(), rows);
    }

    private static void add(
            List<Map<String, @Nullable Object>> rows,
            String kind,
            String name,
            Map<String, Integer> values) {
        if (!values.isEmpty()) {
            rows.add(ManagementJson.object(kind, name, "value", values));
        }
    }

    private Object limitHost(Call call) {
        call.need(Tag.ADMINISTRATOR);
        String host = VirtualHosts.name(call.changedHost(hosts));
        set(limits, Subject.VIRTUAL_HOST, host, call.variable("name"), value(call));
        return Answer.NO_CONTENT;
    }

    private Object ofUsers(Call call) {
        call.need(Tag.ADMINISTRATOR);
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (StoredUser user : access.users().all(TenantId.DEFAULT)) {
            if (!call.has("user") || call.variable("user").equals(user.name())) {
                add(rows, "user", user.name(), limits.of(Subject.USER, user.name()));
            }
        }
        return Listing.of(call.query(), rows);
    }

    private Object limitUser(Call call) {
        call.need(Tag.ADMINISTRATOR);
        String user = call.variable("user");
        if (access.users().find(TenantId.DEFAULT, user) == null) {
            throw ApiException.notFound();
        }
        call.caller().requireRankOf(user, access);
        set(limits, Subject.USER, user, call.variable("name"), value(call));
        return Answer.NO_CONTENT;
    }

    /** Returns the limit in the body, or -1 (no limit) for a DELETE, which has no body. */
    private static int value(Call call) {
        if (call.content().length == 0) {
            return -1;
        }
        Fields body = call.body();
        body.text("value");
        return Math.clamp(body.number("value", -1), -1, Integer.MAX_VALUE);
    }

    /** Sets a limit, or removes it if the value is negative. Blocks until the change is stored. */
    static void set(Limits limits, Subject whose, String name, String wireName, int value) {
        limits.set(whose, find(whose, wireName), name, value).toCompletableFuture().join();
    }

    /** Returns the kind of limit with the given RabbitMQ name. */
    static What find(Subject whose, String wireName) {
        for (What what : whose == Subject.USER ? OF_USERS : OF_HOSTS) {
            if (what.wireName().equals(wireName)) {
                return what;
            }
        }
        throw ApiException.badRequest("Unrecognised limit '" + wireName + "'");
    }
}
