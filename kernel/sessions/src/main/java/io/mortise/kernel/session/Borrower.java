// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.mirror.MirrorSource;
import io.mortise.kernel.session.GroupFrames.Command;
import io.mortise.kernel.session.GroupFrames.Join;
import io.mortise.kernel.session.GroupFrames.JoinNoLocal;
import io.mortise.kernel.session.GroupFrames.Left;
import io.mortise.kernel.session.LendingFrames.Adopt;
import io.mortise.kernel.session.LendingFrames.Connect;
import io.mortise.kernel.session.LendingFrames.NumberedOpen;
import io.mortise.kernel.session.LendingFrames.ReturnSession;
import io.mortise.kernel.session.SessionFrames.Answered;
import io.mortise.kernel.session.SessionFrames.Barrier;
import io.mortise.kernel.session.SessionFrames.Count;
import io.mortise.kernel.session.SessionFrames.DiscardWill;
import io.mortise.kernel.session.SessionFrames.Numbered;
import io.mortise.kernel.session.SessionFrames.Unclaim;
import io.mortise.kernel.session.SessionFrames.Unsettled;
import io.mortise.kernel.session.SessionOpening.Adoption;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Reply;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Signal;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Session.End;
import io.netty.buffer.ByteBuf;
import io.netty.util.collection.LongObjectHashMap;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The sessions that one broker node holds during its lease. Confined to the event loop of that
 * node's streams, unless a method states otherwise.
 */
public final class Borrower {

    private interface SessionHandler<T> {
        void handle(LentSession session, T request, Reply reply);
    }

    private final SessionLending lending;
    private final Executor loop;
    private final LongObjectHashMap<LentSession> sessions = new LongObjectHashMap<>();
    private final CompletableFuture<Void> listed = new CompletableFuture<>();

    /** The sessions that the node has not yet named on its current stream. */
    private Set<LentSession> unlisted = new HashSet<>();

    /** Those of them whose opening the node may repeat, by the number of that request. */
    private Map<Long, LentSession> byOpenNumber = Map.of();

    private boolean listing;
    private boolean listProgressed;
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
        byOpenNumber =
                unlisted.stream()
                        .filter(LentSession::hasOpenNumber)
                        .collect(
                                Collectors.toMap(
                                        LentSession::openNumber, it -> it, (first, _) -> first));
        listing = true;
        next.on(
                Op.NUMBERED_OPEN,
                NumberedOpen::read,
                (it, reply) -> open(mirrors, it.number(), it.connect(), reply));
        next.on(Op.ADOPT, Adopt::read, this::adopt);
        next.on(Signal.LISTED, _ -> endUnlisted());
        on(Op.NUMBERED, Numbered::read, LentSession::applyOnce);
        on(
                Op.BARRIER,
                Barrier::read,
                (session, it, reply) -> session.barrier(mirrors, it.claims(), reply));
        on(
                Op.DISCARD_WILL,
                DiscardWill::read,
                (session, _, reply) -> session.backend().discardWill(reply::complete));
        on(
                Op.GROUP_JOIN,
                Join::read,
                (session, it, reply) -> session.groups().join(it, false, reply));
        on(
                Op.GROUP_JOIN_NO_LOCAL,
                JoinNoLocal::read,
                (session, it, reply) -> session.groups().join(it.join(), true, reply));
        on(
                Op.GROUP_COMMAND,
                Command::read,
                (session, it, reply) -> session.groups().command(it, reply));
        onUpdate(
                Op.ANSWERED,
                Answered::read,
                (session, it) -> session.answeredBelow(it.answeredBelow()));
        onUpdate(Op.GROUP_LEFT, Left::read, (session, it) -> session.groups().left(it.filter()));
        onUpdate(Op.UNCLAIM, Unclaim::read, (session, it) -> session.unclaim(it.filter()));
        onUpdate(
                Op.UNSETTLED,
                Unsettled::read,
                (session, it) ->
                        session.backend().noted(Map.of(it.partition(), StoredSession.UNSETTLED)));
        onUpdate(
                Op.COUNT,
                Count::read,
                (session, it) -> session.backend().count(it.notShared(), it.shared()));
        onUpdate(Op.RETURN, ReturnSession::read, (session, _) -> session.end(End.ABNORMAL));
        new LentLookups(lending.registry, mirrors, new LoopTurn(loop, lending.services.buffers()))
                .serve(next);
    }

    /** Returns true until the node has named all its sessions on its current stream. */
    public boolean isListing() {
        return listing;
    }

    /** Returns false if the node is listing, but has named no session since the last call. */
    public boolean takeListingProgress() {
        boolean progressed = listProgressed || !listing;
        listProgressed = false;
        return progressed;
    }

    private <T extends SessionFrame> void on(
            Op op, Function<ByteBuf, T> reader, SessionHandler<? super T> handler) {
        stream()
                .on(
                        op,
                        reader,
                        (request, reply) -> {
                            LentSession session = sessions.get(request.session());
                            if (session == null) {
                                reply.complete(Adoption.TAKEN);
                            } else {
                                handler.handle(session, request, reply);
                            }
                        });
    }

    private <T extends SessionFrame> void onUpdate(
            Op op, Function<ByteBuf, T> reader, BiConsumer<LentSession, T> update) {
        on(
                op,
                reader,
                (session, request, reply) -> {
                    update.accept(session, request);
                    reply.complete(null);
                });
    }

    /**
     * If the stream closes first, the session stays until the node repeats the request or its list
     * omits it.
     */
    private void open(MirrorSource mirrors, long openNumber, Connect connect, Reply reply) {
        LentSession repeated = byOpenNumber.get(openNumber);
        Refusal full = repeated == null ? lending.admit() : null;

        if (full != null) {
            reply.refuse(full);
            return;
        }
        LentSession session =
                repeated == null
                        ? new LentSession(this, lending.nextNumber(), openNumber, connect.on(loop))
                        : repeated;
        NodeStream asking = stream();
        session.whenOpened(
                refusal -> {
                    if (refusal != null) {
                        remove(session);
                        reply.refuse(refusal);
                    } else if (!asking.isClosed()) {
                        mirrors.flush();
                        reply.send(session.describe());
                    }
                });
        if (repeated == null) {
            add(session);
            lending.registry.open(session.request(), session);
        } else {
            unlisted.remove(session);
            session.askIfWanted();
        }
    }

    private void adopt(Adopt request, Reply reply) {
        listProgressed = true;
        long number = request.session();
        LentSession known = sessions.get(number);
        LentSession session =
                known == null
                        ? new LentSession(
                                this,
                                number,
                                LentSession.NO_OPEN_NUMBER,
                                request.connect().on(loop))
                        : known;
        unlisted.remove(session);
        request.groups().forEach(it -> session.groups().keep(it));
        session.whenOpened(
                refusal -> {
                    if (refusal == null) {
                        session.adopted(request.claims());
                    } else {
                        session.groups().leaveAll();
                        remove(session);
                    }
                    reply.complete(refusal);
                });
        if (known == null) {
            add(session);
            lending.adopted();
            lending.registry.adopt(
                    session.request(),
                    new Adoption(request.incarnation(), request.kept()),
                    session);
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
        unlisted.forEach(LentSession::lost);
        unlisted = new HashSet<>();
        byOpenNumber = Map.of();
        listing = false;
        // Adoptions in progress come first, with their exclusive claims.
        loop.execute(() -> listed.complete(null));
    }

    /** Drops a message of QoS 0 if the node does not keep up. Thread-safe. */
    void sendUnlessCongested(Request request) {
        NodeStream current = stream;
        if (current != null && !current.isCongested()) {
            current.send(request);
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
