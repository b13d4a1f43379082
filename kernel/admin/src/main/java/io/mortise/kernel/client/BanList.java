// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import io.mortise.kernel.client.Ban.Target;
import io.mortise.kernel.client.Ban.Type;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** The bans in the metadata, indexed for the check of each connect. Thread-safe. */
public final class BanList implements AutoCloseable {
    /**
     * The maximum number of bans. Flapping clients are banned only while there are half as many.
     */
    static final int MAX_BANS = 20_000;

    private static final int MAX_REMOVALS_PER_CHANGE = 500;

    private final Metadata metadata;
    private final Clock clock;
    private final int maxBans;
    private final Map<Target, Ban> bans = new ConcurrentHashMap<>();
    private final Map<Network, Ban> networks = new ConcurrentHashMap<>();

    /** The number of banned networks by prefix length. A check looks up each length once. */
    private final Map<Integer, Integer> prefixLengths = new ConcurrentHashMap<>();

    /** The number of new bans that are being committed. They count towards the limit. */
    private final AtomicInteger pending = new AtomicInteger();

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Registration following;

    BanList(Metadata metadata, Clock clock, int maxBans) {
        this.metadata = metadata;
        this.clock = clock;
        this.maxBans = maxBans;
        this.following = metadata.onChange((_, _, records) -> apply(records));
    }

    boolean isBanned(Client client) {
        if (bans.isEmpty()) {
            return false;
        }
        Principal principal = client.principal();
        if (isBanned(client.remote().getAddress())) {
            return true;
        }
        return principal != null
                && (applies(
                                bans.get(
                                        new Target(
                                                principal.tenant(),
                                                Type.CLIENT,
                                                client.clientId())))
                        || (!principal.anonymous()
                                && applies(
                                        bans.get(
                                                new Target(
                                                        principal.tenant(),
                                                        Type.USER,
                                                        principal.name())))));
    }

    private boolean isBanned(@Nullable InetAddress address) {
        if (address == null || networks.isEmpty()) {
            return false;
        }
        byte[] bytes = address.getAddress();
        for (int bits : prefixLengths.keySet()) {
            if (applies(networks.get(Network.containing(bytes, bits)))) {
                return true;
            }
        }
        return false;
    }

    private boolean applies(@Nullable Ban ban) {
        return ban != null && ban.appliesAt(clock.wallMillis());
    }

    /** Returns the bans of all tenants that have not expired. */
    public List<Ban> active() {
        return bans.values().stream().filter(this::applies).toList();
    }

    /** Returns the active bans of a tenant, and those of addresses, which apply to all tenants. */
    public List<Ban> activeIn(TenantId tenant) {
        return active().stream()
                .filter(
                        it ->
                                it.target().type() == Type.ADDRESS
                                        || it.target().tenant().equals(tenant))
                .toList();
    }

    /** Adds an operator's ban, or replaces the one with the same target. */
    public CompletionStage<Void> put(Ban ban) {
        return commit(ban, maxBans, _ -> new Change<>(List.of(record(ban)), true))
                .thenAccept(_ -> {});
    }

    /** Adds the ban of a flapping client. Completes with false if the client is already banned. */
    CompletionStage<Boolean> putAutomatic(Ban ban) {
        return commit(
                ban,
                maxBans / 2,
                image ->
                        applies(stored(image, ban.target()))
                                ? new Change<>(List.of(), false)
                                : new Change<>(List.of(record(ban)), true));
    }

    private CompletionStage<Boolean> commit(
            Ban ban, int limit, Metadata.Decision<Boolean> decision) {
        int total = pending.incrementAndGet() + bans.size();
        if (total > limit && !bans.containsKey(ban.target())) {
            pending.decrementAndGet();
            return CompletableFuture.failedFuture(
                    new RefusedException(
                            Reason.QUOTA_EXCEEDED,
                            "the limit of "
                                    + limit
                                    + " bans is reached. Remove bans, or ban a user or a network"
                                    + " instead of single clients"));
        }
        return metadata.change(decision).whenComplete((_, _) -> pending.decrementAndGet());
    }

    /** Removes a ban. Completes with false if there is none that applies. */
    public CompletionStage<Boolean> remove(Target target) {
        return metadata.change(
                image ->
                        applies(stored(image, target))
                                ? new Change<>(List.of(removal(target)), true)
                                : new Change<>(List.of(), false));
    }

    /** Starts to remove expired bans from the metadata. If that fails, the next call retries it. */
    void removeExpired() {
        List<Target> expired =
                bans.values().stream()
                        .filter(it -> !applies(it))
                        .map(Ban::target)
                        .limit(MAX_REMOVALS_PER_CHANGE)
                        .toList();
        if (!expired.isEmpty()) {
            var _ = metadata.change(image -> removalOfExpired(image, expired));
        }
    }

    private Change<Boolean> removalOfExpired(MetadataImage image, List<Target> candidates) {
        List<MetadataRecord> records = new ArrayList<>();
        for (Target target : candidates) {
            Ban ban = stored(image, target); // It may have been renewed meanwhile.
            if (ban != null && !applies(ban)) {
                records.add(removal(target));
            }
        }
        return new Change<>(records, true);
    }

    private static @Nullable Ban stored(MetadataImage image, Target target) {
        String text =
                image.definitions()
                        .find(new DefinitionKey(BanFormat.OWNER, BanFormat.name(target)));
        return text == null ? null : BanFormat.ban(target, text);
    }

    private static MetadataRecord record(Ban ban) {
        return new DefinitionPut(
                BanFormat.OWNER, BanFormat.name(ban.target()), BanFormat.text(ban));
    }

    private static MetadataRecord removal(Target target) {
        return new DefinitionRemoved(BanFormat.OWNER, BanFormat.name(target));
    }

    Registration onBan(Runnable listener) {
        listeners.add(listener);
        return PluginResources.of(listener).own(() -> listeners.remove(listener));
    }

    /** Applies committed records. Called on the metadata thread. */
    private void apply(List<MetadataRecord> records) {
        boolean added = false;
        for (MetadataRecord record : records) {
            if (record instanceof DefinitionPut put && put.plugin().equals(BanFormat.OWNER)) {
                index(BanFormat.ban(BanFormat.target(put.name()), put.text()));
                added = true;
            } else if (record instanceof DefinitionRemoved removed
                    && removed.plugin().equals(BanFormat.OWNER)) {
                unindex(BanFormat.target(removed.name()));
            }
        }
        if (added) {
            listeners.forEach(Runnable::run);
        }
    }

    private void index(Ban ban) {
        bans.put(ban.target(), ban);
        if (ban.target().type() == Type.ADDRESS) {
            Network network = Network.parse(ban.target().value());
            if (networks.put(network, ban) == null) {
                prefixLengths.merge(network.prefixBits(), 1, Integer::sum);
            }
        }
    }

    private void unindex(Target target) {
        if (bans.remove(target) != null && target.type() == Type.ADDRESS) {
            Network network = Network.parse(target.value());
            networks.remove(network);
            prefixLengths.computeIfPresent(
                    network.prefixBits(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    @Override
    public void close() {
        following.close();
    }
}
