// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.UserStore;
import io.mortise.spi.testing.stubs.UserStoreStub;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An in-memory store of users and access rules for a single node. Credentials have the form {@code
 * plain:PASSWORD}.
 */
public final class MemoryAccessControl implements AccessControl {
    private final Set<AccessRule> rules = new LinkedHashSet<>();
    private final MemoryUsers users = new MemoryUsers();

    @Override
    public UserStore users() {
        return users;
    }

    @Override
    public boolean isOutrankedBy(Principal client, String host, String user) {
        return false;
    }

    @Override
    public String encode(byte[] password) {
        return "plain:" + new String(password, UTF_8);
    }

    @Override
    public synchronized List<AccessRule> rules(TenantId tenant) {
        return rules.stream().filter(it -> it.tenant().equals(tenant)).toList();
    }

    @Override
    public synchronized CompletionStage<Void> change(
            Collection<AccessRule> removed, Collection<AccessRule> added) {
        rules.removeAll(List.copyOf(removed));
        rules.addAll(added);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<AccessRule> rules() {
        return rules(TenantId.DEFAULT);
    }

    @Override
    public List<String> groups(Principal user) {
        return List.of();
    }

    @Override
    public List<AccessRule> matching(
            Principal principal, String host, Operation operation, ResourceType type, String name) {
        return List.of();
    }

    @Override
    public @Nullable String fault(AccessRule rule) {
        return null;
    }

    @Override
    public Set<TenantId> isolatedTenants() {
        return Set.of();
    }

    @Override
    public boolean isIsolated(TenantId tenant) {
        return false;
    }

    @Override
    public @Nullable Principal enter(Principal client, String host, TenantId tenant) {
        return client.tenant().equals(tenant) || client.tenant().equals(TenantId.DEFAULT)
                ? new Principal(tenant, client.name(), client.anonymous())
                : null;
    }

    private static final class MemoryUsers implements UserStoreStub {
        private final List<StoredUser> all = new ArrayList<>();
        private final List<Listener> listeners = new ArrayList<>();
        private final Map<Principal, Long> removals = new HashMap<>();

        @Override
        public synchronized long serial(TenantId tenant, String name) {
            return find(tenant, name) == null
                    ? NOT_STORED
                    : removals.getOrDefault(new Principal(tenant, name, false), 0L);
        }

        @Override
        public synchronized @Nullable StoredUser find(TenantId tenant, String name) {
            for (StoredUser user : all) {
                if (user.tenant().equals(tenant) && user.name().equals(name)) {
                    return user;
                }
            }
            return null;
        }

        @Override
        public synchronized boolean isEmpty() {
            return all.isEmpty();
        }

        @Override
        public synchronized Collection<StoredUser> all(TenantId tenant) {
            return all.stream().filter(it -> it.tenant().equals(tenant)).toList();
        }

        @Override
        public synchronized CompletionStage<Void> put(StoredUser user) {
            all.remove(find(user.tenant(), user.name()));
            all.add(user);
            listeners.forEach(it -> it.changed(user.tenant(), user.name()));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public synchronized CompletionStage<Void> remove(TenantId tenant, String name) {
            all.remove(find(tenant, name));
            removals.merge(new Principal(tenant, name, false), 1L, Long::sum);
            listeners.forEach(it -> it.changed(tenant, name));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public synchronized Registration onChange(Listener listener) {
            listeners.add(listener);
            return () -> listeners.remove(listener);
        }
    }
}
