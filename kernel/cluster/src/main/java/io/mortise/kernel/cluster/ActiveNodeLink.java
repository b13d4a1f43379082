// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.Heartbeats.ActiveHeartbeat;
import io.mortise.kernel.cluster.Heartbeats.NodeHeartbeat;
import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.peer.PeerException;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.listener.RelayTarget;
import io.mortise.kernel.metadata.FollowedMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Signal;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Keeps a broker node registered, with a stream to whichever member is active. Its methods are
 * thread-safe, and its state is confined to the peer link's event loop.
 */
public final class ActiveNodeLink implements AutoCloseable {
    /** The interval of heartbeats. Timeouts count these, so a pause of the process ends none. */
    public static final int TICK_MILLIS = 250;

    public static final int TICKS_PER_SECOND = 1_000 / TICK_MILLIS;

    private static final Logger LOG = LoggerFactory.getLogger(ActiveNodeLink.class);
    private static final int GIVE_UP_SECONDS = 30;

    /** The longest recovery of an elected node for which this node keeps its clients. */
    private static final int MAX_RECOVERY_SECONDS = 600;

    private static final int LEAVE_SECONDS = 5;

    /** The node's services. They are called on the event loop. */
    public interface Client {
        /** Adds the handlers of a new stream, whose predecessor is closed. */
        void connected(NodeStream stream, Active active);

        /** Called when the lease is given up. All clients must be disconnected. */
        void cutOff(Refusal why);

        /** Called with each heartbeat, which tells whether the active node refuses new state. */
        void activeHeap(boolean full);

        BrokerLeases.Report report();
    }

    /** The member that has accepted this node. */
    public record Active(Peer member, BrokerHello.Answer answer, RelayTarget relay) {}

    private final List<Peer> configured;
    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final PeerLink link;
    private final Uplink uplink;
    private final FollowedMetadataLog log;
    private final Metadata metadata;
    private final AdminForwarding forwarding = new AdminForwarding();
    private final Set<Integer> asking = new HashSet<>();

    /** The connections to members that were not active. Each new one costs a TLS handshake. */
    private final Map<Peer, PeerClient> kept = new HashMap<>();

    private final Map<Integer, String> failures = new ConcurrentSkipListMap<>();
    private final Set<String> logged = new HashSet<>();
    private @Nullable Client client;
    private BrokerHello hello;
    private @Nullable NodeStream stream;
    private BrokerLeases.@Nullable Report reported;
    private int silentTicks;

    /** The value of {@link #silentTicks} when an elected node last said that it is recovering. */
    private int recoveryTicks;

    private boolean closed;

    /** Null unless this node has a lease. */
    private volatile @Nullable Active active;

    /** True once the first stream of the lease has brought the metadata and the offsets. */
    private volatile boolean current;

    private volatile boolean silent;

    /**
     * Creates a link that does not connect yet.
     *
     * @param self this node's request, whose token is replaced
     */
    public ActiveNodeLink(
            List<Peer> configured,
            @Nullable ClusterKey key,
            BrokerHello self,
            Scheduler scheduler,
            RandomGenerator random)
            throws IOException {
        this.configured = configured;
        this.scheduler = scheduler;
        this.random = random;
        this.link = PeerLink.outbound(key);
        this.uplink = new Uplink(link.eventLoop());
        this.log = new FollowedMetadataLog(uplink);
        this.metadata = Metadata.open(log, scheduler, random);
        this.hello = self.withNewToken(random);
    }

    public Uplink uplink() {
        return uplink;
    }

    public Metadata metadata() {
        return metadata;
    }

    public PeerLink peers() {
        return link;
    }

    /** Returns the member that was active last, or null unless this node may serve clients. */
    public @Nullable Active active() {
        return current ? active : null;
    }

    /** Returns true if no active node has been heard for two seconds. */
    public boolean isSilent() {
        return silent;
    }

    /** Describes why {@link #active} is null. */
    public String problem() {
        return "this broker node is not registered with an active node"
                + failures.entrySet().stream()
                        .map(it -> "; node " + it.getKey() + ": " + it.getValue())
                        .collect(Collectors.joining());
    }

    /** Returns the members of {@code cluster.meta}, and those that the metadata names besides. */
    public List<Peer> members() {
        Map<Integer, Peer> members = new TreeMap<>();
        Roster roster = ClusterDefinitions.roster(metadata.image());
        if (roster != null) {
            roster.members()
                    .forEach(
                            it ->
                                    members.put(
                                            it.nodeId(),
                                            new Peer(it.nodeId(), it.host(), it.port())));
        }
        configured.forEach(it -> members.put(it.id(), it));
        return List.copyOf(members.values());
    }

    /** Has the active node handle a request of the command line. Blocks. */
    public Response forward(Request request) {
        Active to = active();
        if (to == null) {
            throw new RefusedException(Reason.NOT_LEADER, problem());
        }
        return forwarding.forward(
                link,
                to.member,
                request,
                () -> {
                    Active now = active();
                    return now != null && now.answer.term() == to.answer.term();
                });
    }

    public void start(Client services) {
        client = services;
        var _ =
                link.eventLoop()
                        .scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        silentTicks = stream != null && stream.takeHeard() ? 0 : silentTicks + 1;
        recoveryTicks = Math.min(recoveryTicks, silentTicks);
        silent = silentTicks >= 2 * TICKS_PER_SECOND;
        Active last = active;
        if (stream != null && last != null) {
            heartbeat(stream);
            // The lease survives if another stream can be opened in time.
            if (silentTicks > last.answer.timeoutSeconds() * TICKS_PER_SECOND / 2) {
                stream.close();
            }
        }
        if (last != null && silentTicks - recoveryTicks > GIVE_UP_SECONDS * TICKS_PER_SECOND) {
            giveUp("it has reached no active node for " + GIVE_UP_SECONDS + " s");
        }
        if (stream == null || silentTicks >= TICKS_PER_SECOND) {
            search();
        } else {
            kept.values().forEach(PeerClient::disconnect);
            kept.clear();
        }
    }

    private void heartbeat(NodeStream on) {
        BrokerLeases.Report report = requireNonNull(client).report();
        on.send(new NodeHeartbeat(report.equals(reported) ? null : report));
        reported = report;
    }

    /** Asks all members at once, because some may hang. */
    private void search() {
        Active last = stream == null ? null : active;
        BrokerHello request = hello;
        for (Peer member : members()) {
            if (!closed
                    && (last == null || last.member.id() != member.id())
                    && asking.add(member.id())) {
                PeerClient connection =
                        Objects.requireNonNullElseGet(
                                kept.remove(member),
                                () -> link.client(member.host(), member.port() + 1));
                scheduler.execute(() -> ask(member, connection, request));
            }
        }
    }

    private void ask(Peer member, PeerClient connection, BrokerHello request) {
        RelayTarget relay =
                link.relayTarget(member.id(), member.host(), member.port() + 1, scheduler::execute);
        var _ =
                connection
                        .request(FrameKind.STREAM, NodeJson.encode(request))
                        .whenCompleteAsync(
                                (response, failure) -> {
                                    asking.remove(member.id());
                                    if (failure != null) {
                                        failed(
                                                member,
                                                String.valueOf(
                                                        PeerException.of(failure).getMessage()));
                                    } else if (response.length == 0) {
                                        failures.put(member.id(), "it is not active");
                                        kept.put(member, connection);
                                        return;
                                    } else if (!closed && request.token().equals(hello.token())) {
                                        var answer =
                                                NodeJson.decode(response, BrokerHello.Answer.class);
                                        if (answer.equals(BrokerHello.Answer.RECOVERING)) {
                                            recovering(member, connection);
                                            return;
                                        }
                                        answered(new Active(member, answer, relay), connection);
                                    }
                                    connection.disconnect();
                                },
                                link.eventLoop());
    }

    private void recovering(Peer member, PeerClient connection) {
        failures.put(member.id(), BrokerHello.Answer.RECOVERING.why());
        kept.put(member, connection);
        recoveryTicks = Math.min(silentTicks, MAX_RECOVERY_SECONDS * TICKS_PER_SECOND);
    }

    private void failed(Peer member, String why) {
        failures.put(member.id(), why);
        if (active == null && !closed && logged.add(member.id() + why)) {
            LOG.warn(
                    "Cannot register with node {}: {}; retrying",
                    ClusterConfig.format(member),
                    why);
        }
    }

    private void answered(Active next, PeerClient connection) {
        switch (next.answer.outcome()) {
            case REFUSED -> failed(next.member, next.answer.why());
            case EXPIRED -> giveUp("its lease has ended");
            case ACCEPTED -> {
                Active last = active;
                Channel channel =
                        last != null && last.answer.term() > next.answer.term()
                                ? null
                                : connection.detach();
                if (channel != null) {
                    use(new NodeStream(channel, () -> true), next);
                }
            }
        }
    }

    private void use(NodeStream next, Active accepted) {
        closeStream();
        LOG.info(
                "Broker node {} is connected to node {} in term {}",
                accepted.answer.id(),
                accepted.member.id(),
                accepted.answer.term());
        stream = next;
        active = accepted;
        hello = hello.asRegistered();
        silentTicks = 0;
        reported = null;
        failures.clear();
        logged.clear();
        next.onClose(() -> stream = null);
        next.on(
                Op.HEARTBEAT,
                ActiveHeartbeat::read,
                (it, _) -> requireNonNull(client).activeHeap(it.heapIsFull()));
        log.follow(next);
        next.call(
                Signal.START,
                (_, refusal) -> {
                    if (refusal == null) {
                        current = true;
                    }
                });
        requireNonNull(client).connected(next, accepted);
        uplink.use(next);
        heartbeat(next);
    }

    private void closeStream() {
        if (stream != null) {
            stream.close();
        }
    }

    private void giveUp(String why) {
        LOG.warn("This broker node closes its clients and registers again, because {}", why);
        end(new Refusal(Reason.NOT_READY, "this node is cut off from its cluster: " + why));
        hello = hello.withNewToken(random);
    }

    private void end(Refusal why) {
        closeStream();
        current = false;
        active = null;
        if (client != null) {
            client.cutOff(why);
        }
        uplink.fail(why);
    }

    /** Ends the lease, so that the active node need not wait for that. Blocks. */
    public void leave() {
        CompletableFuture.supplyAsync(
                        () -> {
                            closed = true;
                            return stream == null
                                    ? CompletableFuture.completedFuture(Unpooled.EMPTY_BUFFER)
                                    : stream.call(Signal.LEAVE);
                        },
                        link.eventLoop())
                .thenCompose(
                        left -> {
                            var _ =
                                    link.eventLoop()
                                            .schedule(
                                                    () -> left.cancel(false),
                                                    LEAVE_SECONDS,
                                                    TimeUnit.SECONDS);
                            return left;
                        })
                .handleAsync(
                        (_, _) -> {
                            end(new Refusal(Reason.SHUTTING_DOWN, "this node is stopping"));
                            return true;
                        },
                        link.eventLoop())
                .join();
    }

    @Override
    public void close() throws IOException {
        link.close();
        metadata.close();
    }
}
