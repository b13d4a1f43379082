// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.NodeStream.Reply;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Wire;
import io.mortise.kernel.mirror.MirrorSource;
import io.mortise.kernel.session.SessionOpening.Adoption;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.netty.buffer.ByteBuf;
import io.netty.util.collection.LongObjectHashMap;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * The sessions that one broker node holds during its lease. Confined to the event loop of that
 * node's streams, unless a method states otherwise.
 */
public final class Borrower {
    private interface SessionHandler {
        void handle(LentSession session, ByteBuf body, Reply reply);
    }

    private final SessionLending lending;
    private final Executor loop;
    private final LongObjectHashMap<LentSession> sessions = new LongObjectHashMap<>();
    private final CompletableFuture<Void> listed = new CompletableFuture<>();

    /** The sessions that the node has not yet named on its current stream. */
    private Set<LentSession> unlisted = new HashSet<>();

    private volatile @Nullable NodeStream stream;

    Borrower(SessionLending lending, Executor loop) {
        this.lending = lending;
        this.loop = loop;
    }

    SessionLending lending() {
        return lending;
    }

    CompletableFuture<Void> listed() {
        return listed;
    }

    /** Returns the node's last stream, which may be closed. Thread-safe. */
    NodeStream stream() {
        return requireNonNull(stream);
    }

    /** Serves the node's new stream. Its predecessor must be closed. */
    public void attach(NodeStream next, MirrorSource mirrors) {
        stream = next;
        unlisted = new HashSet<>(sessions.values());
        next.on(
                Op.OPEN,
                (body, reply) -> open(next, mirrors, SessionWire.getRequest(body, loop), reply));
        next.on(Op.ADOPT, this::adopt);
        next.on(Op.LISTED, (_, _) -> endUnlisted());
        on(Op.PUBLISH, LentSession::publish);
        on(Op.RELEASE_ID, LentSession::releaseIdentifier);
        on(Op.EVENT, (session, body, reply) -> session.backend().append(body, reply::complete));
        on(Op.BARRIER, (session, body, reply) -> session.barrier(mirrors, body, reply));
        on(Op.DISCARD_WILL, (session, _, reply) -> session.backend().discardWill(reply::complete));
        on(Op.GROUP_JOIN, (session, body, reply) -> session.groups().join(body, reply));
        on(Op.GROUP_COMMAND, (session, body, reply) -> session.groups().command(body, reply));
        onUpdate(
                Op.GROUP_LEFT,
                (session, body) -> session.groups().left(SessionWire.getFilter(body)));
        onUpdate(Op.UNCLAIM, (session, body) -> session.unclaim(SessionWire.getFilter(body)));
        onUpdate(
                Op.UNSETTLED,
                (session, body) ->
                        session.backend()
                                .noted(Map.of(PartitionKey.read(body), StoredSession.UNSETTLED)));
        onUpdate(
                Op.COUNT,
                (session, body) -> session.backend().count(body.readInt(), body.readInt()));
        onUpdate(Op.RETURN, (session, _) -> session.end(End.ABNORMAL));
        new LentLookups(lending.registry, mirrors, new LoopTurn(loop, lending.services.buffers()))
                .serve(next);
    }

    private void on(Op op, SessionHandler handler) {
        stream()
                .on(
                        op,
                        (body, reply) -> {
                            LentSession session = sessions.get(body.readLong());
                            if (session == null) {
                                reply.complete(Adoption.TAKEN);
                            } else {
                                handler.handle(session, body, reply);
                            }
                        });
    }

    private void onUpdate(Op op, BiConsumer<LentSession, ByteBuf> update) {
        on(
                op,
                (session, body, reply) -> {
                    update.accept(session, body);
                    reply.complete(null);
                });
    }

    private void open(
            NodeStream asking, MirrorSource mirrors, SessionRequest request, Reply reply) {
        var session = new LentSession(this, lending.nextNumber(), request);
        session.whenOpened(
                refusal -> {
                    if (refusal != null) {
                        reply.complete(refusal);
                    } else if (asking.isClosed()) {
                        session.end(End.NORMAL); // The client was never told, so it has no will.
                    } else {
                        add(session);
                        mirrors.flush();
                        reply.send(session.describe());
                    }
                });
        lending.registry.open(request, session);
    }

    private void adopt(ByteBuf body, Reply reply) {
        long number = body.readLong();
        var adoption = new Adoption(body.readLong(), body.readBoolean());
        List<AddressFilter> claims = Wire.getList(body, SessionWire::getFilter);
        List<AddressFilter> groups = Wire.getList(body, SessionWire::getFilter);
        LentSession known = sessions.get(number);
        LentSession session =
                known == null
                        ? new LentSession(this, number, SessionWire.getRequest(body, loop))
                        : known;
        unlisted.remove(session);
        groups.forEach(it -> session.groups().keep(it));
        session.whenOpened(
                refusal -> {
                    if (refusal == null) {
                        session.adopted(claims);
                    } else {
                        session.groups().leaveAll();
                        remove(session);
                    }
                    reply.complete(refusal);
                });
        if (known == null) {
            add(session);
            lending.registry.adopt(session.request(), adoption, session);
        }
    }

    private void add(LentSession session) {
        sessions.put(session.number(), session);
        lending.lent.incrementAndGet();
    }

    void remove(LentSession session) {
        if (sessions.remove(session.number()) != null) {
            lending.lent.decrementAndGet();
        }
    }

    private void endUnlisted() {
        unlisted.forEach(it -> it.end(End.ABNORMAL));
        unlisted = new HashSet<>();
        // Adoptions in progress come first, with their exclusive claims.
        loop.execute(() -> listed.complete(null));
    }

    /** Drops a message of QoS 0 if the node does not keep up. Thread-safe. */
    void sendUnlessCongested(Op op, ByteBuf body) {
        NodeStream current = stream;
        if (current != null && !current.isCongested()) {
            current.send(op, body);
        } else {
            lending.registry.counters().droppedQos0.add(1);
        }
    }

    /**
     * Ends all sessions as if their connections had failed. The end of the lease must be committed.
     */
    public void leaseEnded() {
        lending.remove(this);
        unlisted = new HashSet<>(sessions.values());
        endUnlisted();
    }
}
