// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.TransientDefinitions;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The registry of virtual hosts. Each is a tenant of the broker, and {@code /} is the default
 * tenant. Thread-safe.
 */
public final class VirtualHosts implements AutoCloseable {
    /**
     * The cluster resource, in each virtual host's tenant, that grants access to the virtual host.
     */
    public static final String ENTRANCE = "vhost";

    /** The prefix of the cluster resources that represent RabbitMQ's user tags. */
    public static final String TAG = "management.tag.";

    private static final long MARK_SWEEP_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long LEVEL_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private final ProtocolContext context;
    private final AccessControl access;
    private final Traffic traffic;
    private final ConcurrentMap<TenantId, VirtualHost> hosts = new ConcurrentHashMap<>();
    private final Set<TenantId> deleting = ConcurrentHashMap.newKeySet();
    private final DeclaredHosts declared;
    private final GlobalParameters parameters;
    private final CopyMarks copyMarks;
    private final RelayMetrics relayMetrics;
    private final Registration markSweeps;
    private final Registration levelChecks;
    private final Registration changes;
    private final Registration transientChanges;
    private final Registration topics;
    private final Registration abandonedTopics;
    private volatile boolean started;
    private volatile boolean recovered;
    private volatile boolean hasPatterns;

    /** Loads all stored definitions before it returns, and then follows their changes. */
    public VirtualHosts(ProtocolContext context, Traffic traffic) {
        this.context = context;
        this.access = context.accessControl();
        this.traffic = traffic;
        this.declared = new DeclaredHosts(context.definitions());
        this.parameters = new GlobalParameters(context.definitions(), context.broker().clusterId());
        this.copyMarks = new CopyMarks(context.definitions(), context.broker()::featureLevel);
        this.relayMetrics = new RelayMetrics(context.metrics());
        this.hasPatterns = supportsPatterns();
        this.changes = context.definitions().onChange(new Follower()::changed);
        TransientDefinitions transients = context.transientDefinitions();
        this.transientChanges =
                transients == null
                        ? () -> {}
                        : transients.onChange(new TransientFollower()::changed);
        hosts.values().forEach(host -> host.transients().forgetOrphans());
        hosts.values().forEach(host -> host.histories().forgetOrphans(host.table()));
        started = true;
        hosts.values().forEach(VirtualHost::start);
        this.topics = context.broker().topics().onChange(Runnable::run, new WithQueues());
        this.abandonedTopics =
                new AbandonedTopics(hosts, context.broker().topics(), context.scheduler());
        this.markSweeps = context.scheduler().repeat(this::sweepMarks, MARK_SWEEP_NANOS);
        this.levelChecks =
                hasPatterns
                        ? () -> {}
                        : context.scheduler().repeat(this::checkFeatureLevel, LEVEL_CHECK_NANOS);
    }

    private boolean supportsPatterns() {
        return context.broker().featureLevel() >= BoundFilters.PATTERNS_FEATURE_LEVEL;
    }

    private void checkFeatureLevel() {
        if (!hasPatterns && supportsPatterns()) {
            hasPatterns = true;
            hosts.values().forEach(VirtualHost::beginPatterns);
        }
    }

    /** Only the node that forwards the dead letters knows which marks are about to be needed. */
    private void sweepMarks() {
        copyMarks.sweep(
                key -> isDeleted(key) && context.queues().ledHere(key.tenant(), key.topic()));
    }

    private boolean isDeleted(CopyMarks.Key key) {
        return context.broker().topics().find(key.tenant(), key.topic()) == null;
    }

    /** The virtual host of a tenant. */
    public VirtualHost of(TenantId tenant) {
        VirtualHost known = hosts.get(tenant);
        if (known != null) {
            return known;
        }
        VirtualHost host =
                hosts.computeIfAbsent(
                        tenant,
                        it ->
                                new VirtualHost(
                                        it,
                                        context,
                                        () -> declared.of(it),
                                        traffic,
                                        copyMarks,
                                        relayMetrics));
        if (started) {
            host.start();
        }
        return host;
    }

    /** Returns the virtual host of a tenant if it is declared or in use, otherwise null. */
    @Nullable VirtualHost find(TenantId tenant) {
        return exists(tenant) ? of(tenant) : hosts.get(tenant);
    }

    /**
     * Blocks until all virtual hosts know their stored queues; false if one takes longer than the
     * timeout.
     */
    public boolean awaitRecovery(Duration timeout) throws InterruptedException {
        if (!recovered) {
            for (TenantId tenant : all()) {
                if (!of(tenant).keeper().awaitRecovery(timeout)) {
                    return false;
                }
            }
            recovered = true;
        }
        return true;
    }

    /**
     * Blocks until a tenant's virtual host knows its stored queues.
     *
     * @return null if the virtual host is neither declared nor in use
     * @throws RefusedException if that takes longer than the timeout
     */
    public @Nullable VirtualHost findRecovered(TenantId tenant, Duration timeout) {
        VirtualHost host = find(tenant);
        try {
            if (host == null || host.keeper().awaitRecovery(timeout)) {
                return host;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new RefusedException(
                Reason.NOT_READY,
                "the queues of tenant '" + tenant + "' are still being loaded; try again");
    }

    /** Returns a new test for the topics that a user is denied to read through queues. */
    public TopicDenials denials(Principal user, String host) {
        return new TopicDenials(context.broker().security(), user, host);
    }

    /**
     * Returns the rights of a user who creates a dead letter route.
     *
     * @param needsGrants false for an administrator, to whom only denials apply
     */
    public DeadLetterRights deadLetterRights(Principal user, String host, boolean needsGrants) {
        return DeadLetterRights.ofCreator(context, user, host, needsGrants);
    }

    /**
     * Names the restrictions of a tenant's dead letter routes, which an export does not contain.
     * Does not create its virtual host.
     */
    public List<String> deadLetterRestrictions(TenantId tenant) {
        VirtualHost host = hosts.get(tenant);
        if (host == null) {
            return List.of();
        }
        List<Policy> policies = host.policies().list(Policies.Kind.POLICY);
        List<String> kinds = new ArrayList<>();
        if (policies.stream().anyMatch(Policy::keyRestricted)) {
            kinds.add(
                    "the restriction of AMQP policies whose dead letter routing key does not apply"
                            + " to amq.topic");
        }
        Stream<@Nullable RouteAuthor> authors =
                Stream.concat(
                        policies.stream().map(Policy::author),
                        host.queues().stream().map(DeclaredQueue::author));
        if (authors.filter(Objects::nonNull)
                .distinct()
                .anyMatch(
                        it ->
                                DeadLetterRights.ofAuthor(context, tenant, it)
                                        .hasDenial(_ -> true))) {
            kinds.add(
                    "the authors of AMQP's dead letter routes, whose denials restrict these"
                            + " routes");
        }
        return kinds;
    }

    /** Returns a new test for the taps that a user may create in its virtual host. */
    public TapRights tapRights(Principal user, String host) {
        return new TapRights(context.broker().security(), of(user.tenant()), user, host);
    }

    /**
     * Returns a new test for the borrowed messages of a queue that a user may receive. It is not
     * thread-safe.
     */
    public Predicate<StoredMessage> readable(Principal user, String host, String queue) {
        return tapRights(user, host).readableIn(queue).and(denials(user, host)::allow);
    }

    /** Returns the cluster-wide parameters. */
    public GlobalParameters parameters() {
        return parameters;
    }

    /** Returns the virtual host name of a tenant. */
    public static String name(TenantId tenant) {
        return HostNames.of(tenant);
    }

    /** Returns the tenant of a virtual host name, or null if the name is invalid. */
    public static @Nullable TenantId tenant(String name) {
        try {
            return HostNames.tenant(name);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /**
     * Returns the principal as which a client acts in a virtual host. A client may enter its own
     * tenant. A user of the default tenant may enter another virtual host if a rule there allows
     * it, and that of an isolated tenant only if {@link AccessControl#enter} does too.
     *
     * @param host the client's address
     * @return null if access is denied, or the virtual host does not exist or is being deleted
     */
    public @Nullable Principal enter(
            Security security, Principal client, String host, String name) {
        TenantId tenant = tenant(name);
        if (tenant == null || deleting.contains(tenant)) {
            return null;
        } else if (client.tenant().equals(tenant)) {
            return client;
        } else if (!client.tenant().equals(TenantId.DEFAULT) || !exists(tenant)) {
            return null;
        }
        Principal there = access.enter(client, host, tenant);
        boolean allowed =
                there != null
                        && security.allowed(
                                there, host, Operation.DESCRIBE, ResourceType.CLUSTER, ENTRANCE);
        return allowed ? there : null;
    }

    /**
     * Returns true if the tenant's virtual host was declared, or the tenant is isolated or the
     * default one.
     */
    public boolean exists(TenantId tenant) {
        return tenant.equals(TenantId.DEFAULT)
                || declared.all().containsKey(tenant)
                || isIsolated(tenant);
    }

    /** Returns true if the tenant is isolated, and the client may not enter it. */
    public boolean isClosedTo(Principal client, String host, TenantId tenant) {
        return isIsolated(tenant) && access.enter(client, host, tenant) == null;
    }

    /** Returns true if an operator has created the tenant through the broker's own API. */
    public boolean isIsolated(TenantId tenant) {
        return access.isIsolated(tenant);
    }

    /** Returns true if the tenant's virtual host was declared through this plugin. */
    public boolean isDeclared(TenantId tenant) {
        return declared().contains(tenant);
    }

    /** Returns true if the tenant has a topic permission. Does not create its virtual host. */
    public boolean hasTopicPermissions(TenantId tenant) {
        VirtualHost host = hosts.get(tenant);
        return host != null && !host.topicPermissions().all().isEmpty();
    }

    /** Returns the tenants of the virtual hosts that were declared through this plugin. */
    Set<TenantId> declared() {
        return declared.all().keySet();
    }

    /** Returns the tenants of all virtual hosts, sorted by virtual host name. */
    public List<TenantId> all() {
        Set<TenantId> all = new HashSet<>(declared.all().keySet());
        all.add(TenantId.DEFAULT);
        all.addAll(access.isolatedTenants());
        return all.stream().sorted(Comparator.comparing(VirtualHosts::name)).toList();
    }

    /** Returns the metadata of a virtual host. */
    public HostMetadata metadata(TenantId tenant) {
        return declared.of(tenant);
    }

    /** Declares a virtual host, or changes its metadata. */
    public CompletionStage<Boolean> declare(TenantId tenant, HostMetadata metadata) {
        return declared.replace(tenant, metadata);
    }

    /**
     * Removes the state that outlasts a virtual host's queues and exchanges: the bindings between
     * predeclared exchanges, the topic permissions, the former taps, and the marks of deleted
     * topics. Blocks until the removal is committed.
     */
    public void removeRemainingState(TenantId tenant) {
        VirtualHost host = of(tenant);
        for (Binding binding : host.table().bindings()) {
            host.unbind(binding, Runnable::run).toCompletableFuture().join();
        }
        host.formerTaps().clear();
        copyMarks.remove(key -> key.tenant().equals(tenant) && isDeleted(key));
        TopicPermissions permissions = host.topicPermissions();
        for (TopicPermission it : permissions.all()) {
            permissions.remove(it.user(), it.exchange()).toCompletableFuture().join();
        }
    }

    /** Runs the deletion of a virtual host, during which no client can enter it on this node. */
    public void runDeletion(TenantId tenant, Runnable deletion) {
        deleting.add(tenant);
        try {
            deletion.run();
        } finally {
            deleting.remove(tenant);
        }
    }

    /** Removes an empty virtual host, and blocks until the removal is committed. */
    public void forget(TenantId tenant) throws InterruptedException {
        declared.replace(tenant, null).toCompletableFuture().join();
        VirtualHost host = hosts.remove(tenant);
        if (host != null) {
            host.close();
        }
    }

    @Override
    public void close() throws InterruptedException {
        relayMetrics.close();
        markSweeps.close();
        levelChecks.close();
        abandonedTopics.close();
        topics.close();
        transientChanges.close();
        changes.close();
        declared.close();
        parameters.close();
        for (VirtualHost host : hosts.values()) {
            host.close();
        }
    }

    /** Starts the virtual hosts of tenants that have queues, even if no client connects. */
    private final class WithQueues implements Topics.TopicListener {
        @Override
        public void changed(Topic topic) {
            if (topic.name().equals(Addresses.DEFAULT_TOPIC)) {
                of(topic.tenant());
            }
        }

        @Override
        public void deleted(Topic topic) {
            // the tenant's queues still exist
        }
    }

    /** Follows recent messages, and the exchanges and bindings that are not durable. */
    private final class TransientFollower extends Follower {
        @Override
        public void recentMessage(
                TenantId tenant, String exchange, long number, @Nullable String text) {
            of(tenant).histories().reported(exchange, number, text);
        }

        @Override
        public void exchange(TenantId tenant, String name, @Nullable Exchange exchange) {
            of(tenant).transients().reported(name, exchange);
        }

        @Override
        public void binding(TenantId tenant, Binding binding, boolean present) {
            of(tenant).transients().reported(binding, present);
        }
    }

    private class Follower implements StoredDefinition.Reader {
        void changed(String name, @Nullable String text) {
            StoredDefinition.read(name, text, this);
        }

        @Override
        public void exchange(TenantId tenant, String name, @Nullable Exchange exchange) {
            of(tenant).defined(name, exchange);
        }

        @Override
        public void binding(TenantId tenant, Binding binding, boolean present) {
            of(tenant).defined(binding, present);
        }

        @Override
        public void copyMark(TenantId tenant, String topic, @Nullable String mark) {
            copyMarks.defined(new CopyMarks.Key(tenant, topic), mark);
        }

        @Override
        public void formerTap(TenantId tenant, String entry, boolean present) {
            of(tenant).formerTaps().defined(entry, present);
        }

        @Override
        public void policy(
                TenantId tenant, Policies.Kind kind, String name, @Nullable Policy policy) {
            of(tenant).defined(kind, name, policy);
        }

        @Override
        public void topicPermission(
                TenantId tenant, String user, String exchange, @Nullable TopicPermission it) {
            of(tenant).defined(user, exchange, it);
        }
    }
}
