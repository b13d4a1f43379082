// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.quota;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Manages the client quotas, which are stored as plugin definitions in the metadata, and their
 * usage on this node. A definition is a space-separated list of {@code KEY=VALUE} pairs.
 * Thread-safe.
 */
public final class ClientQuotas implements Registration {
    private static final int MAX_ENTITIES = 100_000;
    private static final int MAX_ALLOWANCES = 100_000;
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * Identifies the clients that share one allowance.
     *
     * @param user null if the entity has no user; the same applies to {@code clientId}
     */
    private record Share(
            QuotaEntity entity,
            QuotaKind kind,
            double quota,
            @Nullable String user,
            @Nullable String clientId) {}

    private final Definitions definitions;
    private final Clock clock;
    private final Map<QuotaEntity, Map<QuotaKind, Double>> quotas = new ConcurrentHashMap<>();
    private final Map<Share, Allowance> allowances = new ConcurrentHashMap<>();
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private final AtomicLong version = new AtomicLong();
    private final AtomicLong sweptNanos;
    private final Registration following;

    /** Loads the stored quotas before returning, and subscribes to changes. */
    public ClientQuotas(Definitions definitions, Clock clock) {
        this.definitions = definitions;
        this.clock = clock;
        this.sweptNanos = new AtomicLong(clock.nanoTime());
        this.following = definitions.onChange(this::follow);
    }

    private void follow(String name, @Nullable String text) {
        QuotaEntity entity = QuotaEntity.ofDefinition(name);
        if (entity == null) {
            return;
        }
        if (text == null) {
            quotas.remove(entity);
        } else {
            quotas.put(entity, parse(text));
        }
        allowances.keySet().removeIf(share -> share.entity().equals(entity));
        version.incrementAndGet();
        listeners.forEach(Runnable::run);
    }

    private static Map<QuotaKind, Double> parse(String text) {
        Map<QuotaKind, Double> values = new EnumMap<>(QuotaKind.class);
        for (String pair : text.split(" ", -1)) {
            int at = pair.indexOf('=');
            values.put(
                    Objects.requireNonNull(QuotaKind.of(pair.substring(0, at))),
                    Double.valueOf(pair.substring(at + 1)));
        }
        return Collections.unmodifiableMap(values);
    }

    private static @Nullable String text(Map<QuotaKind, Double> values) {
        return values.isEmpty()
                ? null
                : values.entrySet().stream()
                        .map(it -> it.getKey().key() + "=" + it.getValue())
                        .collect(Collectors.joining(" "));
    }

    /** Returns a live view of the quotas of all tenants. */
    public Map<QuotaEntity, Map<QuotaKind, Double>> all() {
        return Collections.unmodifiableMap(quotas);
    }

    /**
     * Atomically sets some quotas of an entity and removes others.
     *
     * @return a stage that completes when the change is committed and in effect on this node, or
     *     fails with a {@link RefusedException}
     */
    public CompletionStage<Void> alter(
            QuotaEntity entity, Map<QuotaKind, Double> set, Set<QuotaKind> removed) {
        Map<QuotaKind, Double> before = quotas.getOrDefault(entity, Map.of());
        if (before.isEmpty() && !set.isEmpty() && quotas.size() >= MAX_ENTITIES) {
            return CompletableFuture.failedFuture(
                    new RefusedException(
                            Reason.QUOTA_EXCEEDED,
                            MAX_ENTITIES
                                    + " entities have quotas, which is the maximum; remove the"
                                    + " quotas that are not needed"));
        }
        Map<QuotaKind, Double> after = new EnumMap<>(QuotaKind.class);
        after.putAll(before);
        after.putAll(set);
        after.keySet().removeAll(removed);
        return definitions
                .replace(entity.definition(), text(before), text(after))
                .thenCompose(
                        done ->
                                done
                                        ? CompletableFuture.completedFuture(null)
                                        : alter(entity, set, removed));
    }

    /** Removes the quotas of all entities of a tenant. Blocks. */
    public void removeAll(TenantId tenant) {
        for (QuotaEntity entity : quotas.keySet()) {
            if (entity.tenant().equals(tenant)) {
                alter(entity, Map.of(), Set.of(QuotaKind.values())).toCompletableFuture().join();
            }
        }
    }

    /**
     * Returns a counter that increases when the result of {@link #allowance} may have changed.
     * Costs one volatile read.
     */
    public long version() {
        return version.get();
    }

    /** Calls {@code listener} on the metadata thread after each quota change. */
    public Registration onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Returns the client's allowance, or null if no quota of this kind applies to it. */
    public @Nullable Allowance allowance(QuotaKind kind, Principal principal, String clientId) {
        if (quotas.isEmpty()) {
            return null;
        }
        for (QuotaEntity entity : QuotaEntity.of(principal, clientId)) {
            Double quota = quotas.getOrDefault(entity, Map.of()).get(kind);
            if (quota != null) {
                String user = entity.user() == null ? null : principal.name();
                return allowance(entity, kind, quota, user, clientId);
            }
        }
        return null;
    }

    /**
     * Finds or creates an allowance. Clients choose their own ids, so ids that are too long or too
     * numerous share one allowance.
     */
    private Allowance allowance(
            QuotaEntity entity,
            QuotaKind kind,
            double quota,
            @Nullable String user,
            String clientId) {
        long now = clock.nanoTime();
        sweep(now);
        Share share =
                new Share(entity, kind, quota, user, entity.clientId() == null ? null : clientId);
        if (clientId.length() > QuotaEntity.MAX_NAME_LENGTH
                || (allowances.size() >= MAX_ALLOWANCES && !allowances.containsKey(share))) {
            share = new Share(entity, kind, quota, user, null);
        }
        return allowances.computeIfAbsent(share, _ -> new Allowance(kind, quota, now));
    }

    private void sweep(long now) {
        long last = sweptNanos.get();
        if (now - last > SWEEP_NANOS
                && sweptNanos.compareAndSet(last, now)
                && allowances.values().removeIf(it -> it.isUnused(now))) {
            version.incrementAndGet(); // makes connections drop the removed allowances
        }
    }

    @Override
    public void close() {
        following.close();
    }
}
