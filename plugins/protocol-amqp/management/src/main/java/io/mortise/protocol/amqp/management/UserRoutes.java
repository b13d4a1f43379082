// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.management.Permissions.Permission;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** The routes for {@code /users}, {@code /permissions}, {@code /whoami} and {@code /auth}. */
final class UserRoutes {
    private static final int SALT_BYTES = 4;

    private final ManagementContext inside;
    private final VirtualHosts hosts;
    private final Users users;
    private final Permissions permissions;

    private UserRoutes(ManagementContext inside) {
        this.inside = inside;
        this.hosts = inside.hosts();
        this.users = new Users(inside);
        this.permissions = new Permissions(inside.access());
    }

    static void add(Routes routes, ManagementContext inside) {
        UserRoutes it = new UserRoutes(inside);
        routes.add("GET", "/whoami", UserRoutes::whoami);
        routes.add("GET", "/auth", _ -> ManagementJson.object("oauth_enabled", false));
        routes.add("GET", "/auth/hash_password/{password}", it::hash);
        routes.add("GET", "/users", it::list);
        routes.add("GET", "/users/without-permissions", it::withoutPermissions);
        routes.add("POST", "/users/bulk-delete", it::deleteMany);
        routes.add("GET", "/users/{user}", it::show);
        routes.add("PUT", "/users/{user}", it::put);
        routes.add("DELETE", "/users/{user}", it::delete);
        routes.add("GET", "/users/{user}/permissions", it::permissions);
        routes.add("GET", "/permissions", it::permissions);
        routes.add("GET", "/vhosts/{vhost}/permissions", it::permissions);
        routes.add("GET", "/permissions/{vhost}/{user}", it::permission);
        routes.add("PUT", "/permissions/{vhost}/{user}", it::permit);
        routes.add("DELETE", "/permissions/{vhost}/{user}", it::forbid);
    }

    private static Object whoami(Call call) {
        return ManagementJson.object("name", call.caller().name(), "tags", call.caller().tags());
    }

    /** Hashes a password in the format of {@code password_hash}. */
    private Object hash(Call call) {
        byte[] salt = new byte[SALT_BYTES];
        inside.context().random().nextBytes(salt);
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(salt);
            byte[] hash = digest.digest(call.variable("password").getBytes(StandardCharsets.UTF_8));
            byte[] both = Arrays.copyOf(salt, SALT_BYTES + hash.length);
            System.arraycopy(hash, 0, both, SALT_BYTES, hash.length);
            return ManagementJson.object("ok", Base64.getEncoder().encodeToString(both));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JDK", e);
        }
    }

    private Object list(Call call) {
        call.need(Tag.ADMINISTRATOR);
        return Listing.of(call.query(), users.all());
    }

    private Object withoutPermissions(Call call) {
        call.need(Tag.ADMINISTRATOR);
        List<Map<String, @Nullable Object>> all = new ArrayList<>(users.all());
        for (TenantId tenant : hosts.all()) {
            for (Permission permission : permissions.all(tenant)) {
                all.removeIf(user -> permission.user().equals(user.get("name")));
            }
        }
        return Listing.of(call.query(), all);
    }

    private Map<String, @Nullable Object> find(Call call) {
        call.need(Tag.ADMINISTRATOR);
        Map<String, @Nullable Object> user = users.find(call.variable("user"));
        if (user == null) {
            throw ApiException.notFound();
        }
        return user;
    }

    private Object show(Call call) {
        return Listing.columns(call.query(), find(call));
    }

    private Object put(Call call) {
        call.need(Tag.ADMINISTRATOR);
        String name = call.variable("user");
        call.caller().requireRankOf(name, inside.access());
        boolean there = users.find(name) != null;
        users.put(name, call.body());
        return Answer.put(!there);
    }

    private Object delete(Call call) {
        call.need(Tag.ADMINISTRATOR);
        call.caller().requireRankOf(call.variable("user"), inside.access());
        if (!users.remove(call.variable("user"), permissions)) {
            throw ApiException.notFound();
        }
        return Answer.NO_CONTENT;
    }

    private Object deleteMany(Call call) {
        call.need(Tag.ADMINISTRATOR);
        if (!(call.body().all().get("users") instanceof List<?> names)) {
            throw ApiException.badRequest("key_missing: users");
        }
        names.forEach(name -> call.caller().requireRankOf(String.valueOf(name), inside.access()));
        names.forEach(name -> users.remove(String.valueOf(name), permissions));
        return Answer.NO_CONTENT;
    }

    // Permissions

    private Object permissions(Call call) {
        call.need(Tag.ADMINISTRATOR);
        if (call.has("user")) {
            find(call);
        }
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (TenantId tenant : call.hosts(hosts)) {
            for (Permission permission : permissions.all(tenant)) {
                if (!call.has("user") || call.variable("user").equals(permission.user())) {
                    rows.add(permission.json(tenant));
                }
            }
        }
        return Listing.of(call.query(), rows);
    }

    private Object permission(Call call) {
        find(call);
        TenantId tenant = call.seenHost(hosts);
        Permission permission = permissions.find(tenant, call.variable("user"));
        if (permission == null) {
            throw ApiException.notFound();
        }
        return permission.json(tenant);
    }

    private Object permit(Call call) {
        call.need(Tag.ADMINISTRATOR);
        TenantId tenant = permitted(call, hosts, inside.access());
        Fields body = call.body();
        Permission permission =
                new Permission(
                        call.variable("user"),
                        body.text("configure"),
                        body.text("write"),
                        body.text("read"));
        boolean there = permissions.find(tenant, permission.user()) != null;
        permissions.put(tenant, permission);
        return Answer.put(!there);
    }

    /**
     * Returns the virtual host of a permission request. The virtual host and the user must exist.
     */
    static TenantId permitted(Call call, VirtualHosts hosts, AccessControl access) {
        TenantId tenant = VirtualHosts.tenant(call.variable("vhost"));
        boolean user = access.users().find(TenantId.DEFAULT, call.variable("user")) != null;
        if (tenant == null || !hosts.exists(tenant) || !user) {
            throw ApiException.badRequest("vhost_or_user_not_found");
        }
        call.caller().requireEntry(tenant);
        call.caller().requireRankOf(call.variable("user"), access);
        return tenant;
    }

    private Object forbid(Call call) {
        find(call);
        TenantId tenant = call.changedHost(hosts);
        if (permissions.find(tenant, call.variable("user")) == null) {
            throw ApiException.notFound();
        }
        call.caller().requireRankOf(call.variable("user"), inside.access());
        permissions.remove(tenant, call.variable("user"));
        return Answer.NO_CONTENT;
    }
}
