// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.loop.LoopContexts;
import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.NodeStream.Reply;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Uplink;
import io.mortise.kernel.link.Wire;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.plugin.Metrics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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

    final DeliveryServices services;
    final LoopContexts contexts;
    final ResumeThrottle throttle;
    final SendWindow window = new SendWindow();
    private final Uplink uplink;
    private final SessionMetadata metadata;
    private final Uplink.Lane opens;
    private final RemoteRetained retained;
    private final RemoteTables tables;
    private final SessionCounters counters;
    private final SubscriptionWarnings warnings = new SubscriptionWarnings();
    private final Map<Long, BorrowedSession> sessions = new ConcurrentHashMap<>();
    private final Queue<Runnable> saves = new ConcurrentLinkedQueue<>();
    private final AtomicInteger ticks = new AtomicInteger();
    private final Registration ticking;
    private volatile @Nullable NodeStream stream;

    public BorrowedSessions(
            DeliveryServices services, Uplink uplink, SessionMetadata metadata, Metrics metrics) {
        this.uplink = uplink;
        this.metadata = metadata;
        this.services = services;
        this.contexts = new LoopContexts(services, null, null);
        this.opens = uplink.lane(1_024);
        this.retained = new RemoteRetained(uplink);
        this.tables = new RemoteTables(uplink);
        this.throttle = new ResumeThrottle(services, tables);
        this.counters = new SessionCounters(metrics);
        this.ticking = services.scheduler().repeat(this::tick, TICK_NANOS);
    }

    private void tick() {
        if (ticks.incrementAndGet() % TICKS_PER_SAVE_ROUND == 0) {
            for (int i = Math.min(MAX_SAVES_PER_ROUND, saves.size()); i > 0; i--) {
                saves.remove().run();
            }
        }
        tables.refresh();
        throttle.advance();
        throttle.tidy();
    }

    /** Returns the number of sessions that have not been returned. */
    public int count() {
        return sessions.size();
    }

    @Override
    public void open(SessionRequest request, Receiver receiver, OpenCallback callback) {
        opens.call(
                Op.OPEN,
                SessionWire.putRequest(Wire.body(), request, request.will()),
                (body, refusal) -> {
                    if (refusal != null) {
                        new LoopTurn(request.loop(), services.buffers())
                                .execute(() -> callback.completed(null, refusal));
                        return;
                    }
                    long number = body.readLong();
                    var session =
                            new BorrowedSession(
                                    this,
                                    number,
                                    request,
                                    body.readBoolean(),
                                    ResumedState.read(body, request.expirySeconds()));
                    sessions.put(number, session);
                    NodeStream answering = requireNonNull(stream);
                    session.execute(() -> session.begin(answering, receiver, callback));
                });
    }

    /** Forgets a session and tells the active node. Returns false if that was done before. */
    boolean giveBack(long number) {
        boolean held = sessions.remove(number) != null;
        if (held) {
            requireNonNull(stream).send(Op.RETURN, Wire.body().writeLong(number));
        }
        return held;
    }

    /**
     * Names all sessions on a new stream. Called on its event loop, after its predecessor has
     * closed.
     */
    public void attach(NodeStream next) {
        stream = next;
        next.on(
                Op.UNSTORED,
                (body, _) -> contexts.deliverUnstored(SessionWire.getTenant(body), body));
        next.on(
                Op.END,
                (body, reply) -> toSession(body, reply, it -> it.end(Wire.getRefusal(body))));
        next.on(Op.INSPECT, (body, reply) -> toSession(body, reply, it -> it.inspect(reply)));
        for (Op op : List.of(Op.GROUP_DELIVERY, Op.GROUP_UNSTORED, Op.GROUP_CLOSED)) {
            next.on(
                    op,
                    (body, reply) -> toSession(body, reply, it -> it.groups().received(op, body)));
        }
        var missing = new AtomicInteger(1);
        Runnable listed =
                () -> {
                    if (missing.decrementAndGet() == 0) {
                        next.send(Op.LISTED, Unpooled.EMPTY_BUFFER);
                    }
                };
        for (BorrowedSession session : sessions.values()) {
            missing.incrementAndGet();
            Runnable list =
                    () -> {
                        try {
                            session.list(next);
                        } finally {
                            listed.run();
                        }
                    };
            if (!session.execute(list)) {
                listed.run();
            }
        }
        listed.run();
    }

    private void toSession(ByteBuf body, Reply reply, Consumer<BorrowedSession> action) {
        BorrowedSession session = sessions.get(body.readLong());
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
    public void whenSaveIsDue(LoopTurn turn, Runnable save) {
        saves.add(() -> turn.execute(save));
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
