// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.Limits;
import io.mortise.protocol.amqp.session.Limits.Subject;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Manages the broker's users in RabbitMQ's representation. A RabbitMQ password hash is stored as
 * {@code ALGORITHM$HASH} until the user logs in. The broker's own hashes are reported with the
 * algorithm {@value #OURS}.
 */
final class Users {
    private static final String OURS = "mortise";
    private static final String SHA256 = "rabbit_password_hashing_sha256";
    private static final Set<String> THEIRS =
            Set.of(SHA256, "rabbit_password_hashing_sha512", "rabbit_password_hashing_md5");

    private final AccessControl access;
    private final VirtualHosts hosts;
    private final Limits limits;
    private final Guest guest;

    Users(ManagementContext inside) {
        this.access = inside.access();
        this.hosts = inside.hosts();
        this.limits = inside.usage().limits();
        this.guest = new Guest(access, hosts);
    }

    List<Map<String, @Nullable Object>> all() {
        return access.users().all(TenantId.DEFAULT).stream().map(this::json).toList();
    }

    @Nullable Map<String, @Nullable Object> find(String name) {
        StoredUser user = access.users().find(TenantId.DEFAULT, name);
        return user == null ? null : json(user);
    }

    private Map<String, @Nullable Object> json(StoredUser user) {
        String credential =
                StoredCredential.parse(user.credential()).withSigningSecret(null).text();
        String algorithm = credential.substring(0, Math.max(0, credential.indexOf('$')));
        boolean theirs = THEIRS.contains(algorithm);
        return ManagementJson.object(
                "name", user.name(),
                "password_hash", theirs ? credential.substring(algorithm.length() + 1) : credential,
                "hashing_algorithm", theirs ? algorithm : OURS,
                "tags", tags(user.name()),
                "limits", limits.of(Subject.USER, user.name()));
    }

    private List<String> tags(String user) {
        Set<String> tags = new LinkedHashSet<>();
        for (AccessRule rule : tagRules(user)) {
            String tag = Tag.of(rule);
            if (tag != null) {
                tags.add(tag);
            }
        }
        return List.copyOf(tags);
    }

    /**
     * Adds or changes a user, and blocks until the change is in effect.
     *
     * @throws ApiException if the body is invalid
     */
    void put(String name, Fields body) {
        change(name, body, true).run();
    }

    /**
     * Validates a user and returns a blocking task that adds or changes it.
     *
     * @param withGuest whether the {@link Guest} is created with the broker's first user
     * @throws ApiException if the body is invalid
     */
    Runnable change(String name, Fields body, boolean withGuest) {
        List<AccessRule> wanted = new ArrayList<>();
        tags(body).forEach(tag -> wanted.addAll(Tag.rules(tag, name)));
        StoredCredential newer = StoredCredential.parse(credential(body));
        return () -> {
            if (withGuest) {
                guest.createIfUnsecured();
            }
            access.users()
                    .update(
                            TenantId.DEFAULT,
                            name,
                            now -> now == null ? newer : now.withPasswordOf(newer))
                    .toCompletableFuture()
                    .join();
            access.change(tagRules(name), wanted).toCompletableFuture().join();
        };
    }

    private List<AccessRule> tagRules(String user) {
        return access.rules(TenantId.DEFAULT).stream()
                .filter(
                        rule ->
                                rule.principal().equals(AccessRule.USER + user)
                                        && Tag.of(rule) != null)
                .toList();
    }

    private static List<String> tags(Fields body) {
        List<String> tags = body.words("tags");
        if (tags == null) {
            throw ApiException.badRequest("tags_not_present");
        }
        return tags;
    }

    private String credential(Fields body) {
        String password = body.optional("password");
        if (password != null) {
            String encoded = access.encode(password.getBytes(StandardCharsets.UTF_8));
            if (encoded == null) {
                throw new ApiException(
                        503,
                        "unavailable",
                        "cannot store the password: no plugin that stores passwords is running");
            }
            return encoded;
        }
        String hash = body.optional("password_hash");
        String algorithm = body.optional("hashing_algorithm");
        if (OURS.equals(algorithm) && hash != null) {
            return hash;
        } else if (algorithm != null && !THEIRS.contains(algorithm)) {
            throw ApiException.badRequest("hashing algorithm '" + algorithm + "' is not known");
        }
        // A user without a hash cannot log in with a password.
        return (algorithm == null ? SHA256 : algorithm) + "$" + (hash == null ? "" : hash);
    }

    /** Removes a user with all rights; false if there is none of that name. */
    boolean remove(String name, Permissions permissions) {
        if (access.users().find(TenantId.DEFAULT, name) == null) {
            return false;
        }
        access.users().remove(TenantId.DEFAULT, name).toCompletableFuture().join();
        List<AccessRule> rules = new ArrayList<>(tagRules(name));
        hosts.all().forEach(tenant -> rules.addAll(permissions.of(tenant, name)));
        access.change(rules, List.of()).toCompletableFuture().join();
        for (TenantId tenant : hosts.all()) {
            TopicPermissionRoutes.clear(hosts.of(tenant).topicPermissions(), name);
        }
        limits.removeAll(Subject.USER, name);
        if (name.equals(Guest.NAME)) {
            guest.forget();
        }
        return true;
    }
}
