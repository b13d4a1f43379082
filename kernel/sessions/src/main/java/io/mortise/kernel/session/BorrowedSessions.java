// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.loop.LoopContexts;
import io.mortise.kernel.delivery.publish.MessageLane;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.session.GroupFrames.Lost;
import io.mortise.kernel.session.GroupFrames.Offer;
import io.mortise.kernel.session.GroupFrames.OfferUnstored;
import io.mortise.kernel.session.GroupFrames.ToMember;
import io.mortise.kernel.session.LendingFrames.ConfirmOpen;
import io.mortise.kernel.session.LendingFrames.Connect;
import io.mortise.kernel.session.LendingFrames.EndSession;
import io.mortise.kernel.session.LendingFrames.Inspect;
import io.mortise.kernel.session.LendingFrames.NumberedOpen;
import io.mortise.kernel.session.LendingFrames.OpenConfirmed;
import io.mortise.kernel.session.LendingFrames.Opened;
import io.mortise.kernel.session.LendingFrames.ReturnSession;
import io.mortise.kernel.session.LendingFrames.Unstored;
import io.mortise.kernel.session.LookupFrames.FindGroupProgress;
import io.mortise.kernel.session.LookupFrames.FoundProgress;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Reply;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.plugin.Metrics;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The sessions of a broker node, which it borrows from the active node while they are connected.
 * Thread-safe unless a method states otherwise.
 */
public final class BorrowedSessions implements Sessions, SessionHost, AutoCloseable {
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Positions are saved in rare, limited rounds. Otherwise slow devices would cost the active
     * node one event for each delivery.
     */
    private static final int TICKS_PER_SAVE_ROUND = 5;

    private static final int MAX_SAVES_PER_ROUND = 5_000;

    private static final int MAX_OPENS = 2_048;

    private static final int MAX_GROUP_QUERIES = 64;

    final DeliveryServices services;
    final LoopContexts contexts;
    final ResumeThrottle throttle;
    final RequestLimits limits = new RequestLimits();
    private final Uplink uplink;
    private final SessionMetadata metadata;
    private final Uplink.Lane opens;
    private final RemoteRetained retained;
    private final RemoteTables tables;
    private final SessionCounters counters;
    private final SubscriptionWarnings warnings = new SubscriptionWarnings();
    private final Map<Long, BorrowedSession> sessions = new ConcurrentHashMap<>();

    /** Its destinations are the shards of the session log. */
    private final SharedWindow openWindow = new SharedWindow(MAX_OPENS);

    /** Whether the client is gone, by the number of each unanswered request to open a session. */
    private final Map<Long, BooleanSupplier> opening = new ConcurrentHashMap<>();

    private final AtomicLong lastOpen = new AtomicLong();
    private final Metrics.Counter refusals;
    private final PendingSaves saves = new PendingSaves();
    private final AtomicInteger ticks = new AtomicInteger();
    private final Registration ticking;
    private volatile @Nullable NodeStream stream;
    private volatile Map.@Nullable Entry<NodeStream, List<MessageLane>> lanes;
    private final BooleanSupplier upgraded;
    private final Uplink.Lane groupQueries;
    private volatile long term;
    private volatile boolean activeHeapIsFull;

    /**
     * Creates the sessions of a broker node.
     *
     * @param upgraded true if the feature level allows {@link GroupFrames.JoinNoLocal}, {@link
     *     FindGroupProgress} and {@link SessionFrames.PublishRun}
     */
    public BorrowedSessions(
            DeliveryServices services,
            Uplink uplink,
            SessionMetadata metadata,
            BooleanSupplier upgraded,
            Metrics metrics) {
        this.upgraded = upgraded;
        this.groupQueries = uplink.lane(MAX_GROUP_QUERIES);
        this.uplink = uplink;
        this.metadata = metadata;
        this.services = services;
        this.contexts = new LoopContexts(services, null, null);
        this.opens = uplink.lane(MAX_OPENS);
        this.refusals = BrokerMemory.refusalCounter(metrics);
        this.retained = new RemoteRetained(uplink, () -> term);
        this.tables = new RemoteTables(uplink);
        this.throttle = new ResumeThrottle(services, tables);
        this.counters = new SessionCounters(metrics);
        this.ticking = services.scheduler().repeat(this::tick, TICK_NANOS);
    }

    private void tick() {
        if (ticks.incrementAndGet() % TICKS_PER_SAVE_ROUND == 0) {
            saves.runRound(MAX_SAVES_PER_ROUND);
        }
        tables.refresh();
        throttle.advance();
        throttle.tidy();
    }

    /** Lets the sessions on a stream append through lanes, of which the slowest comes first. */
    public void use(NodeStream on, List<MessageLane> opened) {
        lanes = Map.entry(on, opened);
    }

    List<MessageLane> lanesOf(NodeStream on) {
        Map.Entry<NodeStream, List<MessageLane>> current = lanes;
        return current != null && current.getKey().equals(on) ? current.getValue() : List.of();
    }

    boolean isUpgraded() {
        return upgraded.getAsBoolean();
    }

    /** Returns the number of sessions that have not been returned. */
    public int count() {
        return sessions.size();
    }

    /** Sets whether the active node refuses new state. */
    public void activeHeap(boolean full) {
        activeHeapIsFull = full;
    }

    @Override
    public CompletionStage<GroupProgress> groupProgress(TenantId tenant, AddressFilter shared) {
        if (!isUpgraded()) {
            return CompletableFuture.failedFuture(
                    new RefusedException(
                            Reason.UNSUPPORTED, "the cluster is not fully upgraded yet"));
        }
        return groupQueries
                .call(new FindGroupProgress(tenant, shared))
                .thenApply(body -> FoundProgress.read(body).progress());
    }

    @Override
    public boolean hasSubscribers(TenantId tenant, Address address) {
        return true; // A broker node does not know the subscribers of other nodes.
    }

    @Override
    public void open(SessionRequest request, Receiver receiver, OpenCallback callback) {
        open(request, () -> false, receiver, callback);
    }

    @Override
    public void open(
            SessionRequest request,
            BooleanSupplier gone,
            Receiver receiver,
            OpenCallback callback) {
        long number = lastOpen.incrementAndGet();
        Connect connect = Connect.of(request, request.will());
        Encoded open = Encoded.request(new NumberedOpen(number, connect));
        SessionConnection.releaseWill(request);
        Integer shard =
                StateLog.shardIndex(StateLog.key(request.principal().tenant(), request.clientId()));
        NodeStream.Callback answered =
                (body, refusal) -> {
                    opening.remove(number);
                    openWindow.release(shard, 1);
                    if (refusal == null) {
                        begin(
                                new BorrowedSession(this, request, Opened.read(body), term),
                                receiver,
                                callback);
                    } else {
                        new LoopTurn(request.loop(), services.buffers())
                                .execute(() -> callback.completed(null, refusal));
                    }
                };
        opening.put(number, gone);
        openWindow.whenReserved(shard, () -> opens.call(open, gone, answered));
    }

    private void begin(BorrowedSession session, Receiver receiver, OpenCallback callback) {
        sessions.put(session.number(), session);
        NodeStream answering = requireNonNull(stream);
        session.execute(() -> session.begin(answering, receiver, callback));
    }

    /** Forgets a session and tells the active node. Returns false if that was done before. */
    boolean giveBack(long number) {
        boolean held = sessions.remove(number) != null;
        if (held) {
            requireNonNull(stream).send(new ReturnSession(number));
        }
        return held;
    }

    /**
     * Names all sessions on a new stream. Called on its event loop, after its predecessor has
     * closed, and in the task that passes it to the uplink.
     *
     * @param activeTerm the term of the stream's active node
     */
    public void attach(NodeStream next, long activeTerm) {
        stream = next;
        term = activeTerm;
        next.on(
                Op.UNSTORED,
                Unstored::read,
                (it, _) -> contexts.deliverUnstored(it.tenant(), it.single()));
        next.on(
                Op.CONFIRM_OPEN,
                ConfirmOpen::read,
                (it, reply) ->
                        reply.send(
                                new OpenConfirmed(
                                        !opening.getOrDefault(it.number(), () -> true)
                                                .getAsBoolean())));
        next.on(
                Op.END,
                EndSession::read,
                (end, reply) -> toSession(end, reply, it -> it.end(end.reason())));
        next.on(
                Op.INSPECT,
                Inspect::read,
                (inspect, reply) -> toSession(inspect, reply, it -> it.inspect(reply)));
        next.on(Op.GROUP_DELIVERY, Offer::read, this::toMember);
        next.on(Op.GROUP_UNSTORED, OfferUnstored::read, this::toMember);
        next.on(Op.GROUP_CLOSED, Lost::read, this::toMember);
        SessionListing.start(next, activeTerm, sessions.values());
    }

    private void toMember(ToMember frame, Reply reply) {
        toSession(frame, reply, it -> it.groups().received(frame));
    }

    private void toSession(SessionFrame frame, Reply reply, Consumer<BorrowedSession> action) {
        BorrowedSession session = sessions.get(frame.session());
        if (session == null || !session.execute(() -> action.accept(session))) {
            reply.complete(null);
        }
    }

    /**
     * Closes all connections, because this node has lost its lease. Called on the streams' event
     * loop.
     */
    public void abandonAll(Refusal why) {
        sessions.values().forEach(it -> it.execute(() -> it.abandon(why)));
        sessions.clear(); // The next lease must not wait for an event loop that hangs.
    }

    @Override
    public RetainedMessages retained() {
        return retained;
    }

    @Override
    public SessionCounters counters() {
        return counters;
    }

    @Override
    public SubscriptionWarnings warnings() {
        return warnings;
    }

    @Override
    public Messages messages() {
        throw new RefusedException(
                Reason.UNSUPPORTED, "a broker node publishes and reads only for sessions");
    }

    @Override
    public SharedTables tables() {
        return tables;
    }

    @Override
    public @Nullable LevelIndex recentLevels(TenantId tenant) {
        return throttle.index(tenant);
    }

    @Override
    public SessionMetadata metadata() {
        return metadata;
    }

    @Override
    public @Nullable Refusal admit(String what, boolean stored) {
        if (stored && activeHeapIsFull) {
            refusals.add(1);
            return new Refusal(
                    Reason.QUOTA_EXCEEDED,
                    "no memory for "
                            + what
                            + ": the heap of the active node is full. Delete what is no longer"
                            + " needed, or raise its -Xmx in MORTISE_JAVA_OPTS");
        }
        return services.memory().admit(what);
    }

    @Override
    public boolean isFull() {
        return activeHeapIsFull || services.memory().isFull();
    }

    @Override
    public void whenSaveIsDue(LoopTurn turn, Runnable save, boolean overdue) {
        saves.add(turn, save);
    }

    @Override
    public void whenCurrent(LoopTurn turn, Runnable task) {
        uplink.sync(() -> turn.execute(task));
    }

    @Override
    public void close() {
        ticking.close();
    }
}
