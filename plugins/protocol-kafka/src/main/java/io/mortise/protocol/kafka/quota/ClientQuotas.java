// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.quota;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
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
 * The quotas, kept among the plugin's definitions in the metadata, and this node's allowances. A
 * definition's text is {@code KEY=VALUE} for each quota, with spaces between them. Any thread.
 */
public final class ClientQuotas implements Registration {
    private static final int MAX_ENTITIES = 100_000;
    private static final int MAX_ALLOWANCES = 100_000;
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * Who shares an allowance.
     *
     * @param user null where the entity speaks of no user; likewise {@code clientId}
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

    /** Knows the stored quotas when it returns. */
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

    /** Of all tenants; a view that follows changes. */
    public Map<QuotaEntity, Map<QuotaKind, Double>> all() {
        return Collections.unmodifiableMap(quotas);
    }

    /**
     * Sets some quotas of an entity and removes others, in one step.
     *
     * @return completes when that is committed and holds here; fails with a {@link
     *     RefusedException}
     */
    public CompletionStage<Void> alter(
            QuotaEntity entity, Map<QuotaKind, Double> set, Set<QuotaKind> removed) {
        Map<QuotaKind, Double> before = quotas.getOrDefault(entity, Map.of());
        if (before.isEmpty() && !set.isEmpty() && quotas.size() >= MAX_ENTITIES) {
            return CompletableFuture.failedFuture(
                    new RefusedException(
                            Reason.QUOTA_EXCEEDED,
                            MAX_ENTITIES + " entities have quotas, which is the bound"));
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

    /** Goes up when {@link #allowance} may answer otherwise. One volatile read. */
    public long version() {
        return version.get();
    }

    /** Tells {@code listener} of each change, on the metadata thread. */
    public Registration onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** What a client draws on, or null if no quota of that kind holds for it. */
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

    /** Clients choose their ids: too many of them, and too long ones, share one allowance. */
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
            version.incrementAndGet(); // connections let go of those, too
        }
    }

    @Override
    public void close() {
        following.close();
    }
}
