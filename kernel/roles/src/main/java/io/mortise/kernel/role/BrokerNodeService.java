// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.client.ClientSupervisor;
import io.mortise.kernel.client.RemoteClients;
import io.mortise.kernel.client.RemoteSupervision;
import io.mortise.kernel.cluster.ActiveNodeLink;
import io.mortise.kernel.cluster.BrokerHello;
import io.mortise.kernel.cluster.BrokerHello.Outcome;
import io.mortise.kernel.cluster.BrokerLeases.Lease;
import io.mortise.kernel.cluster.BrokerNodeTrials;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.Heartbeats.ActiveHeartbeat;
import io.mortise.kernel.cluster.Heartbeats.NodeHeartbeat;
import io.mortise.kernel.cluster.peer.PeerLink.StreamAnswer;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.publish.TopicRoutes;
import io.mortise.kernel.listener.Client;
import io.mortise.kernel.listener.DedicatedLoop;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.MetadataFeed;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.mirror.MirrorSource;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.kernel.quota.QuotaLedger;
import io.mortise.kernel.quota.TenantQuotas;
import io.mortise.kernel.session.Borrower;
import io.mortise.kernel.session.SessionLending;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Signal;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Registers and serves broker nodes on the active node. Thread-safe. */
final class BrokerNodeService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerNodeService.class);

    /** The time in which a node must replace a stream that has closed. */
    private static final int RECONNECT_TICKS = 2 * ActiveNodeLink.TICKS_PER_SECOND;

    private static final long SHORT_RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeCore node;
    private final ClusterNode cluster;
    private final DeliveryServices services;
    private final SessionLending lending;
    private final TenantQuotas quotas;
    private final BrokerNodeTrials trials;
    private final long term;
    private final long electedNanos;
    private final int timeoutSeconds;
    private final List<DedicatedLoop> loops = new ArrayList<>();

    /** The nodes by their tokens. Changed under this object's lock. */
    private final Map<String, Registered> nodes = new ConcurrentHashMap<>();

    private volatile boolean closed;
    private volatile boolean draining;
    private volatile @Nullable ClientSupervisor supervisor;

    /** Takes over the stored leases. Call it before the sessions are started. */
    BrokerNodeService(
            NodeCore node,
            ClusterNode cluster,
            DeliveryServices services,
            SessionLending lending,
            TenantQuotas quotas,
            BrokerNodeTrials trials) {
        this.trials = trials;
        this.node = node;
        this.cluster = cluster;
        this.services = services;
        this.lending = lending;
        this.quotas = quotas;
        this.term = cluster.replicator().term();
        this.electedNanos = services.clock().nanoTime();
        this.timeoutSeconds = requireNonNull(node.config().cluster()).brokerTimeoutSeconds();
        cluster.brokers().all().forEach(this::add);
        cluster.link()
                .serveStreams(
                        request ->
                                CompletableFuture.supplyAsync(
                                                () -> NodeJson.decode(request, BrokerHello.class),
                                                services.scheduler()::execute)
                                        .thenCompose(this::answer));
    }

    /**
     * Begins to accept streams and to count the leases' time. Call it when the sessions are
     * replayed.
     */
    void start(ClientSupervisor clients) {
        supervisor = clients;
        node.listeners()
                .includeClients(visitor -> nodes.values().forEach(it -> it.visitClients(visitor)));
        node.listeners()
                .traffic()
                .includeNodes(
                        () ->
                                nodes.values().stream()
                                        .flatMap(it -> Stream.ofNullable(it.stream))
                                        .toList());
    }

    private synchronized Registered add(Lease lease) {
        if (closed) {
            throw new RefusedException(Reason.SHUTTING_DOWN, "it is stopping");
        }
        if (loops.size() <= nodes.size() && loops.size() < node.config().eventLoops()) {
            loops.add(new DedicatedLoop("broker-nodes-" + loops.size()));
        }
        return nodes.computeIfAbsent(
                lease.token(), _ -> new Registered(lease, loops.get(lease.id() % loops.size())));
    }

    private boolean isLeading() {
        return !closed && cluster.replicator().awaitLease();
    }

    private CompletionStage<StreamAnswer> answer(BrokerHello hello) {
        if (!isLeading()) {
            return completedFuture(new StreamAnswer(new byte[0], null));
        }
        if (supervisor == null) {
            return completedFuture(answerWhileRecovering(hello));
        }
        if (hello.anonymous() && !node.config().anonymous()) {
            return completedFuture(
                    refusal(
                            Outcome.REFUSED,
                            "the cluster admits no clients without credentials: set"
                                    + " 'security.anonymous: false' on this node, too"));
        }
        Registered known = nodes.get(hello.token());
        if (known != null || hello.registered()) {
            return completedFuture(
                    known == null || known.ending
                            ? refusal(Outcome.EXPIRED, "")
                            : known.acceptance());
        }
        return cluster.brokers()
                .register(hello)
                .thenApply(
                        lease -> {
                            LOG.info("Broker node {} has registered", lease.id());
                            return add(lease).acceptance();
                        })
                .exceptionally(
                        failure ->
                                refusal(Outcome.REFUSED, TopicRoutes.refusal(failure).message()));
    }

    /**
     * An empty answer keeps the request waiting for the start. If that takes long, a node with a
     * lease learns that it may keep its clients.
     */
    private StreamAnswer answerWhileRecovering(BrokerHello hello) {
        boolean prolonged = services.clock().nanoTime() - electedNanos > SHORT_RECOVERY_NANOS;
        return new StreamAnswer(
                prolonged && nodes.containsKey(hello.token())
                        ? NodeJson.encode(BrokerHello.Answer.RECOVERING)
                        : new byte[0],
                null);
    }

    private static StreamAnswer refusal(Outcome outcome, String why) {
        return new StreamAnswer(NodeJson.encode(BrokerHello.Answer.refusal(outcome, why)), null);
    }

    /**
     * Stops applying the writes of all nodes, which then send them to the next leader.
     *
     * @return a future that completes when the nodes know the outcome of all their writes
     */
    CompletableFuture<Void> drain() {
        if (!node.environment().metadata().featureLevel().includes(FeatureLevel.SAFE_DEFAULTS)) {
            return completedFuture(null);
        }
        draining = true;
        return CompletableFuture.allOf(
                nodes.values().stream()
                        .map(
                                it ->
                                        CompletableFuture.supplyAsync(
                                                        it::drain, it.loop.eventLoop())
                                                .thenCompose(Function.identity()))
                        .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Closes the streams and ends no lease, so the nodes keep their clients for the next leader.
     */
    @Override
    public synchronized void close() {
        closed = true;
        loops.forEach(DedicatedLoop::close);
    }

    /** One node during its lease. Confined to its event loop. */
    private final class Registered {
        private final Lease lease;
        private final DedicatedLoop loop;
        private final Borrower sessions;
        private final Future<?> ticking;
        private volatile @Nullable NodeStream stream;
        private volatile boolean ending;
        private int ticksLeft = timeoutTicks();
        private CompletableFuture<?> removal = completedFuture(null);

        Registered(Lease lease, DedicatedLoop loop) {
            this.lease = lease;
            this.loop = loop;
            this.sessions = lending.add(loop.eventLoop(), term);
            this.ticking =
                    loop.eventLoop()
                            .scheduleWithFixedDelay(
                                    this::tick,
                                    ActiveNodeLink.TICK_MILLIS,
                                    ActiveNodeLink.TICK_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }

        private int timeoutTicks() {
            return timeoutSeconds * ActiveNodeLink.TICKS_PER_SECOND;
        }

        StreamAnswer acceptance() {
            List<String> authenticators =
                    node.plugins().list().stream()
                            .filter(
                                    it ->
                                            it.kind() == PluginKind.AUTH
                                                    && it.state() == PluginState.ACTIVE)
                            .map(PluginStatus::id)
                            .toList();
            return new StreamAnswer(
                    NodeJson.encode(
                            new BrokerHello.Answer(
                                    Outcome.ACCEPTED,
                                    "",
                                    lease.id(),
                                    term,
                                    timeoutSeconds,
                                    authenticators)),
                    channel -> loop.adopt(channel, this::take));
        }

        /** The node may have given this connection up, so it counts only from its first request. */
        private void take(Channel channel) {
            var next = new NodeStream(channel, () -> !ending && isLeading());
            next.on(
                    Signal.START,
                    reply -> {
                        serve(next);
                        reply.complete(null);
                        if (draining) {
                            var _ = drain();
                        }
                    });
            channel.config().setAutoRead(true);
        }

        private void serve(NodeStream next) {
            closeStream();
            stream = next;
            ticksLeft = timeoutTicks();
            next.onClose(
                    () -> {
                        stream = null;
                        ticksLeft = Math.min(ticksLeft, RECONNECT_TICKS);
                        cluster.brokers().report(lease.id(), null);
                    });
            next.on(
                    Op.HEARTBEAT,
                    NodeHeartbeat::read,
                    (heartbeat, _) -> {
                        if (heartbeat.report() != null) {
                            cluster.brokers().report(lease.id(), heartbeat.report());
                        }
                    });
            next.on(Signal.LEAVE, _ -> end(Level.INFO, "it has stopped"));
            heartbeat(next);
            var mirrors =
                    new MirrorSource(
                            services,
                            next,
                            new MetadataFeed(node.environment().metadata(), next)::flush);
            mirrors.flush();
            sessions.attach(next, mirrors);
            RemoteSupervision.serve(next, requireNonNull(supervisor));
            QuotaLedger.serve(next, quotas);
            trials.attach(lease.id(), next);
            next.refuse(
                    Op.STORE_STATE,
                    new Refusal(Reason.UNSUPPORTED, Features.installed().absence(Features.INGEST)));
            next.refuse(
                    Op.TASK,
                    new Refusal(
                            Reason.UNSUPPORTED, Features.installed().absence(Features.CONNECTORS)));
            node.services().all().forEach(it -> it.serve(lease.id(), next, mirrors::flush));
        }

        CompletableFuture<Void> drain() {
            NodeStream open = stream;
            return open == null || open.isDraining() ? completedFuture(null) : open.drain();
        }

        private void closeStream() {
            NodeStream open = stream;
            if (open != null) {
                open.close();
            }
        }

        private void heartbeat(NodeStream on) {
            on.send(new ActiveHeartbeat(services.memory().isFull()));
        }

        /**
         * Heartbeats do not renew the lease of a node that has stopped naming its sessions. One of
         * its event loops hangs, and after a failover all nodes wait for that list.
         */
        private void tick() {
            NodeStream open = stream;
            if (open != null) {
                heartbeat(open);
            }
            boolean heard = open != null && open.takeHeard();
            if (heard && sessions.takeListingProgress()) {
                ticksLeft = timeoutTicks();
            } else if (supervisor != null && --ticksLeft <= 0 && removal.isDone() && isLeading()) {
                end(Level.WARN, open == null ? "it is not connected" : silence());
            }
        }

        private String silence() {
            return (sessions.isListing()
                            ? "it has not named all its sessions within %d s"
                            : "it has been silent for %d s")
                    .formatted(timeoutSeconds);
        }

        /**
         * Releases the sessions only when no later leader would accept the token. A tick retries.
         */
        private void end(Level level, String why) {
            ending = true;
            closeStream();
            cluster.link().relayed().close(lease.id());
            removal =
                    cluster.brokers()
                            .end(lease)
                            .thenRunAsync(
                                    () -> {
                                        LOG.atLevel(level)
                                                .log(
                                                        "The lease of broker node {} has ended,"
                                                                + " because {}",
                                                        lease.id(),
                                                        why);
                                        ticking.cancel(false);
                                        nodes.remove(lease.token());
                                        sessions.leaseEnded();
                                    },
                                    loop.eventLoop())
                            .toCompletableFuture();
        }

        void visitClients(Consumer<Client> visitor) {
            NodeStream open = stream;
            if (open != null) {
                RemoteClients.visit(lease.id(), open, visitor);
            }
        }
    }
}
