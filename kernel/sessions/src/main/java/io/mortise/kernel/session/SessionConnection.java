// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.loop.LoopContext;
import io.mortise.kernel.delivery.message.SingleMessage;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.session.OfflineSessions.WillPublisher;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.state.StateWriter;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.queue.QueueCounts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;

/** One connection's claim on a session, from the connect request until the connection ends. */
final class SessionConnection implements FailedShards.Dependent {
    private final SessionRegistry registry;
    private final DeliveryServices services;
    private final StateLog<StoredSession> log;
    private final String key;
    private volatile SessionRequest request;
    private final SessionRequester requester;
    private final SessionOpening.@Nullable Adoption adoption;
    private @Nullable LoopContext context;
    private volatile @Nullable SessionHolder session;
    private boolean hasWill;
    private @Nullable Refusal ending;
    private volatile boolean orphanPublished;
    private volatile boolean backlogChecked;
    private volatile boolean stored;
    private volatile @Nullable Refusal pendingRefusal;
    private volatile @Nullable PositionTable loadedTable;
    private volatile @Nullable Registration permit;

    SessionConnection(
            SessionRegistry registry,
            String key,
            SessionRequest request,
            SessionRequester requester,
            SessionOpening.@Nullable Adoption adoption) {
        this.registry = registry;
        this.services = registry.services();
        this.log = registry.log();
        this.key = key;
        this.request = request;
        this.requester = requester;
        this.adoption = adoption;
        this.hasWill = request.will() != null;
    }

    /** Returns the session if it is connected, else null. */
    @Nullable SessionHolder session() {
        return session;
    }

    @Override
    public void granted() {
        if (log.offloadsStates()) {
            services.scheduler().execute(this::wakeUp);
        } else {
            request.loop().execute(this::begin);
        }
    }

    private void wakeUp() {
        Refusal refusal = null;
        try {
            log.pin(key, this);
        } catch (UncheckedIOException | IllegalStateException e) {
            refusal = new Refusal(Reason.STORAGE_UNAVAILABLE, "the session cannot be read: " + e);
        }
        pendingRefusal = refusal;
        try {
            request.loop().execute(this::begin);
        } catch (RejectedExecutionException gone) {
            release();
        }
    }

    private void release() {
        returnPermit();
        log.unpin(key, this);
        registry.slots().release(key, this);
    }

    @Override
    public void wanted() {
        String message = "another connection has taken over session '" + request.clientId() + "'";
        end(new Refusal(Reason.TAKEN_OVER, message));
    }

    @Override
    public boolean dependsOn(StateLog.Shard<StoredSession> shard) {
        return stored && shard.equals(log.shard(key));
    }

    @Override
    public void end(Refusal reason) {
        try {
            request.loop().execute(() -> endHere(reason));
        } catch (RejectedExecutionException gone) {
            abandoned();
        }
    }

    private void endHere(Refusal reason) {
        ending = ending == null ? reason : ending;
        if (session != null) {
            session.fail(reason);
        }
    }

    /** Cleans up as far as possible after the event loop terminated without closing the session. */
    private void abandoned() {
        if (!(requester instanceof LocalRequester)) {
            // This node is stopping, and the broker node keeps the session for its successor.
            return;
        }
        if (session instanceof OnlineSession online) {
            online.abandoned();
            registry.contexts().forget(request.principal().tenant(), request.loop());
        }
        if (stored) {
            handOver();
        } else {
            release();
        }
    }

    private void handOver() {
        returnPermit();
        log.unpin(key, this);
        registry.offline().ended(key, this);
    }

    private void begin() {
        Refusal refused = registry.usable(key) ? pendingRefusal : SessionRegistry.NOT_READY;
        if (refused != null) { // The shard may have failed while the claim waited.
            refuse(refused);
            return;
        }
        if (!log.pinned(key, this)) {
            granted(); // The shard was reloaded.
            return;
        }
        if (adoption != null) {
            adopt(adoption);
            return;
        }
        if (!admitsUser()) {
            return;
        }
        SessionOpening opening =
                SessionOpening.decide(log, key, request, registry.random(), services.clock());
        Refusal full = opening.admit(request.will(), services.memory());
        if (full == null
                && opening.kept()
                && !log.withPinned(key, SessionDirectory::isPersistent)) {
            full = registry.tenantState().admitSession(request.principal().tenant(), key);
        }
        if (full != null) {
            refuse(full);
            return;
        }
        // A broker node takes these steps itself.
        if (requester instanceof LocalRequester
                && (!hasTurn(opening.state()) || !supplyTable(opening.state()))) {
            return;
        }
        byte[] due = orphanPublished ? null : opening.orphanWill();
        if (due == null) {
            context = registry.contexts().acquire(request.principal().tenant(), request.loop());
            stored = opening.kept() || request.will() != null;
            note(opening);
        } else {
            var from = new WillPublisher(opening.principal(), opening.host(), request.clientId());
            registry.offline().publishWill(key, from, due, this::beginAfterWill);
        }
    }

    /**
     * Keeps a user from discarding messages that only the session's last user may read. Returns
     * false if the request was refused, or if opening is retried after the backlog has been
     * counted.
     */
    private boolean admitsUser() {
        UserChange change = backlogChecked ? null : registry.userChange(key, request);
        if (change == null) {
            return true;
        }
        List<AddressFilter> unreadable =
                change.unreadable(services.security(), registry.metadata());
        if (unreadable.isEmpty()) {
            return true;
        }
        if (request.cleanStart()) {
            services.scheduler().execute(() -> checkBacklog(change, unreadable));
        } else {
            refuse(change.refuse(services.security(), unreadable.getFirst()));
        }
        return false;
    }

    private void adopt(SessionOpening.Adoption held) {
        ResumedState state = log.withPinned(key, held::resume);
        if (state == null) {
            refuse(SessionOpening.Adoption.TAKEN);
            return;
        }
        context = registry.contexts().acquire(request.principal().tenant(), request.loop());
        hasWill = log.withPinned(key, it -> it != null && it.will != null);
        stored = held.kept() || hasWill;
        for (ByteBuf event : log.withPinned(key, SessionEvents::skippedGaps)) {
            log.writer(context.turn).append(key, event, null);
        }
        hand(context, state, held.kept());
    }

    private void checkBacklog(UserChange change, List<AddressFilter> unreadable) {
        try {
            SessionDirectory.SessionState state =
                    registry.directory().find(request.principal().tenant(), request.clientId());
            if (state != null
                    && (state.behind() > 0
                            || state.inFlight() > 0
                            || !state.behindIsExact()
                            || unreadable.stream().anyMatch(this::groupHasMessages))) {
                pendingRefusal = change.refuse(services.security(), unreadable.getFirst());
            }
        } catch (RuntimeException e) {
            pendingRefusal =
                    new Refusal(Reason.STORAGE_UNAVAILABLE, "the session cannot be read: " + e);
        }
        backlogChecked = true;
        beginAgain();
    }

    /** Returns true if the filter is shared, and its group has unacknowledged messages. Blocks. */
    private boolean groupHasMessages(AddressFilter filter) {
        NamedQueue queue =
                filter.shared()
                        ? registry.queues().find(request.principal().tenant(), filter.text())
                        : null;
        if (queue == null) {
            return false;
        }
        QueueCounts counts = queue.counts(Runnable::run).toCompletableFuture().join();
        return counts.ready() + counts.delayed() + counts.inFlight() > 0;
    }

    /** Returns false if the session must wait for a resume permit; opening is then retried. */
    private boolean hasTurn(ResumedState state) {
        if (permit != null) {
            return true;
        }
        permit =
                registry.throttle()
                        .request(
                                request.principal().tenant(),
                                state,
                                refusal -> {
                                    pendingRefusal = refusal;
                                    beginAgain();
                                });
        return permit == null;
    }

    void returnPermit() {
        Registration held = permit;
        if (held != null) {
            permit = null;
            held.close();
        }
    }

    private void refuse(Refusal refusal) {
        releaseWill(request);
        requester.refused(refusal);
        release();
    }

    /**
     * Returns false if the session's position table must be loaded first; opening is then retried.
     */
    private boolean supplyTable(ResumedState state) {
        long id = state.positions().tableId();
        PositionTable table = loadedTable;
        loadedTable = null;
        if (table == null || table.id() != id) {
            table = registry.tables().cached(id);
        }
        if (table != null) {
            state.table(table);
            return true;
        }
        var _ =
                registry.tables()
                        .load(request.principal().tenant(), id)
                        .whenComplete(
                                (loaded, failure) -> {
                                    loadedTable = loaded;
                                    if (failure != null) {
                                        pendingRefusal =
                                                new Refusal(
                                                        Reason.STORAGE_UNAVAILABLE,
                                                        "the session cannot be read: "
                                                                + failure.getMessage());
                                    }
                                    beginAgain();
                                });
        return false;
    }

    private void beginAfterWill() {
        orphanPublished = true;
        beginAgain();
    }

    /** Restarts opening, because the stored session may have changed meanwhile. */
    private void beginAgain() {
        try {
            request.loop().execute(this::begin);
        } catch (RejectedExecutionException gone) {
            releaseWill(request);
            release();
        }
    }

    /** Stores the state that must outlive the connection: the session, or only its will. */
    private void note(SessionOpening opening) {
        StateWriter<StoredSession> journal = log.writer(Objects.requireNonNull(context).turn);
        if (opening.forget()) {
            journal.append(key, null, stored ? null : refusal -> opened(opening, refusal));
        }
        if (stored) {
            journal.append(
                    key,
                    SessionEvents.opened(
                            opening.state().incarnation(),
                            request.expirySeconds(),
                            request.principal(),
                            request.host(),
                            takeWill(),
                            willDelaySeconds(),
                            opening.state().present() || !registry.metadata().marksNewSessions()
                                    ? -1
                                    : registry.metadata().lostEpoch()),
                    refusal -> opened(opening, refusal));
        } else if (!opening.forget()) {
            request.loop().execute(() -> opened(opening, null));
        }
    }

    private byte @Nullable [] takeWill() {
        Will asked = request.will();
        if (asked == null) {
            return null;
        }
        long now = services.clock().wallMillis();
        byte[] will = ByteBufUtil.getBytes(SingleMessage.encode(asked.message(), now));
        asked.message().payload().release();
        return will;
    }

    private void opened(SessionOpening opening, @Nullable Refusal refusal) {
        LoopContext held = Objects.requireNonNull(context);
        if (refusal != null) {
            registry.contexts().release(request.principal().tenant(), held);
            requester.refused(refusal);
            release();
            return;
        }
        if (ending != null) {
            requester.refused(ending);
            if (opening.kept()) {
                long now = services.clock().wallMillis();
                log.writer(held.turn).append(key, SessionEvents.disconnected(now, false), null);
            }
            leave(held, opening.kept(), true);
            return;
        }
        registry.counters().opened.add(1);
        hand(held, opening.state(), opening.kept());
    }

    private void hand(LoopContext held, ResumedState state, boolean kept) {
        request = withoutWill(request);
        session =
                requester.create(request, new LocalBackend(registry, this, held, key, kept), state);
        requester.opened();
    }

    void willDiscarded() {
        hasWill = false;
    }

    /** Called when the session has detached from its feeds, to handle its will and stored state. */
    void ended(boolean kept, End end) {
        LoopContext held = Objects.requireNonNull(context);
        session = null;
        leave(held, kept, end == End.NORMAL);
    }

    /**
     * Releases the session, or hands it to the job that publishes its will.
     *
     * @param withoutWill true if the will is to be discarded
     */
    private void leave(LoopContext held, boolean kept, boolean withoutWill) {
        if (hasWill && withoutWill) {
            log.writer(held.turn).append(key, kept ? SessionEvents.willDone() : null, null);
        }
        registry.contexts().release(request.principal().tenant(), held);
        Reason why = ending == null ? null : ending.reason();
        if (why == Reason.SHUTTING_DOWN || why == Reason.STORAGE_FAILED) {
            release(); // The next start or shard reload handles the will and expiry.
        } else if (hasWill && !withoutWill) {
            handOver();
        } else {
            if (kept) {
                registry.offline().disconnected(key);
            }
            release();
        }
    }

    private long willDelaySeconds() {
        Will asked = request.will();
        return asked == null ? 0 : asked.delaySeconds();
    }

    /** Returns the request for an open session, which must not keep the buffer of its will. */
    static SessionRequest withoutWill(SessionRequest request) {
        return request.will() == null
                ? request
                : LendingFrames.Connect.of(request, null).on(request.loop());
    }

    static void releaseWill(SessionRequest request) {
        Will will = request.will();
        if (will != null) {
            will.message().payload().release();
        }
    }
}
