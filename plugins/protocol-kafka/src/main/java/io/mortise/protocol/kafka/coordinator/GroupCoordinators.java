// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.protocol.ProtocolContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Manages one group coordinator per tenant. A coordinator starts on the tenant's first group
 * request, so a broker without Kafka groups does not load the coordinator classes.
 */
public final class GroupCoordinators implements AutoCloseable {
    /** The name of the topic, which is the same as in Kafka. */
    public static final String OFFSETS_TOPIC = "__consumer_offsets";

    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinators.class);

    /**
     * The configs of the offsets topic. Committed offsets are retained until the group coordinator
     * expires them.
     */
    private static final Map<String, String> CONFIGS =
            Map.of("durability", "DISK", "cleanup.policy", "compact");

    private static final long LOAD_POLL_NANOS = 10_000_000;
    private static final int MAX_LOAD_POLLS = 1_000;

    private final ProtocolContext context;
    private final GroupSettings settings;
    private final GroupConfigs configs;
    private final Map<TenantId, TenantGroups> started = new HashMap<>();
    private final Map<TenantId, CompletableFuture<Void>> starting = new HashMap<>();
    private final Set<CompletableFuture<?>> awaitingLoad =
            Collections.newSetFromMap(new IdentityHashMap<>());
    private volatile boolean ready;
    private boolean closed;

    /**
     * Starts the default tenant's coordinator if its offsets topic exists. Other coordinators start
     * on demand.
     */
    public GroupCoordinators(ProtocolContext context, GroupSettings settings) {
        this.context = context;
        this.settings = settings;
        this.configs = new GroupConfigs(context.definitions(), context.scheduler(), settings);
        if (context.broker().topics().find(TenantId.DEFAULT, OFFSETS_TOPIC) != null) {
            find(TenantId.DEFAULT);
        }
    }

    /** Returns the group configs, which are available without a running coordinator. */
    public GroupConfigs configs() {
        return configs;
    }

    /**
     * Returns the tenant's coordinator, starting it if necessary. Returns null while it starts; the
     * client then retries.
     */
    public synchronized @Nullable Groups find(TenantId tenant) {
        TenantGroups groups = started.get(tenant);
        if (groups != null) {
            return groups.groups();
        }
        if (!closed && starting.putIfAbsent(tenant, new CompletableFuture<>()) == null) {
            context.scheduler().execute(() -> open(tenant));
            context.scheduler().execute(LogPartitionWriter::loadMetrics); // On another core.
        }
        return null;
    }

    /**
     * Returns a stage that completes when the current attempt to start a coordinator has failed, or
     * when the coordinator has loaded its groups or has had ten seconds to do so.
     */
    public synchronized CompletionStage<Void> startEnded(TenantId tenant) {
        return starting.getOrDefault(tenant, CompletableFuture.completedFuture(null));
    }

    /** Like {@link #find}, but starts no coordinator for a tenant that has never had groups. */
    @Nullable Groups running(TenantId tenant) {
        return context.broker().topics().find(tenant, OFFSETS_TOPIC) == null ? null : find(tenant);
    }

    /** Like {@link #start}, but returns null for a tenant that has never had groups. */
    CompletionStage<@Nullable Groups> whenLoaded(TenantId tenant) {
        return context.broker().topics().find(tenant, OFFSETS_TOPIC) == null
                ? CompletableFuture.completedFuture(null)
                : start(tenant).<@Nullable Groups>thenApply(groups -> groups);
    }

    /**
     * Starts the tenant's coordinator if necessary, and waits up to ten seconds until its groups
     * are loaded. The stage fails with {@code NOT_READY} if they are not.
     */
    CompletionStage<Groups> start(TenantId tenant) {
        var result = new CompletableFuture<Groups>();
        find(tenant);
        pollLoaded(tenant, result, MAX_LOAD_POLLS);
        return result;
    }

    @SuppressWarnings("UndefinedEquals") // awaitingLoad compares futures by identity.
    private synchronized void pollLoaded(
            TenantId tenant, CompletableFuture<Groups> result, int polls) {
        awaitingLoad.remove(result);
        TenantGroups groups = started.get(tenant);
        if (groups != null && groups.loaded()) {
            result.complete(groups.groups());
        } else if (closed || polls == 0) {
            result.completeExceptionally(notLoaded());
        } else {
            awaitingLoad.add(result);
            context.scheduler()
                    .schedule(() -> pollLoaded(tenant, result, polls - 1), LOAD_POLL_NANOS);
        }
    }

    static RefusedException notLoaded() {
        return new RefusedException(
                Reason.NOT_READY, "Kafka's consumer groups are not loaded yet; try again");
    }

    private void open(TenantId tenant) {
        TenantGroups groups = null;
        try {
            groups = new TenantGroups(context, offsetsTopic(tenant), settings);
        } catch (CompletionException e) {
            LOG.warn(
                    "Cannot start the group coordinator of tenant {}; the next group "
                            + "request retries: {}",
                    tenant,
                    String.valueOf(e.getCause()));
        } finally {
            finish(tenant, groups);
        }
    }

    private synchronized void finish(TenantId tenant, @Nullable TenantGroups groups) {
        CompletableFuture<Void> start = requireNonNull(starting.remove(tenant));
        if (groups != null && closed) {
            groups.close();
        } else if (groups != null) {
            started.put(tenant, groups);
        }
        // Last, because a dependent stage that finds no coordinator would start a second one.
        completeWhenLoaded(start, closed ? null : groups, MAX_LOAD_POLLS);
    }

    private void completeWhenLoaded(
            CompletableFuture<Void> start, @Nullable TenantGroups groups, int polls) {
        if (groups == null || polls == 0 || groups.loaded()) {
            start.complete(null);
        } else {
            context.scheduler()
                    .schedule(() -> completeWhenLoaded(start, groups, polls - 1), LOAD_POLL_NANOS);
        }
    }

    private Topic offsetsTopic(TenantId tenant) {
        Topics topics = context.broker().topics();
        Topic known = topics.find(tenant, OFFSETS_TOPIC);
        if (known == null) {
            var spec = new TopicSpec(tenant, OFFSETS_TOPIC, settings.partitions(), CONFIGS, true);
            return topics.create(spec).toCompletableFuture().join();
        }
        if (!known.config("cleanup.policy")
                .contains("compact")) { // The topic was created by an earlier release.
            topics.alterConfig(known.id(), Map.of("cleanup.policy", "compact"))
                    .toCompletableFuture()
                    .join();
        }
        known.opened()
                .toCompletableFuture()
                .join(); // Wait for all partitions, or the groups of unopened ones would appear to
        // be loaded.
        return known;
    }

    /**
     * Returns true once the groups that existed at startup are loaded. A coordinator that starts
     * later does not affect readiness, because only its own clients have to retry.
     */
    public boolean ready() {
        return ready || checkReady(); // The health route must not wait for the lock.
    }

    private synchronized boolean checkReady() {
        if (!ready) {
            ready = starting.isEmpty() && started.values().stream().allMatch(TenantGroups::loaded);
        }
        return ready;
    }

    @Override
    public synchronized void close() {
        closed = true;
        started.values().forEach(TenantGroups::close);
        started.clear();
        List.copyOf(awaitingLoad).forEach(it -> it.completeExceptionally(notLoaded()));
        configs.close();
    }
}
