// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.SerialExecutor;
import io.mortise.kernel.delivery.loop.BrokerMessages;
import io.mortise.kernel.delivery.loop.DirectPublisher;
import io.mortise.kernel.delivery.loop.LoopContext;
import io.mortise.kernel.delivery.loop.LoopContexts;
import io.mortise.kernel.delivery.message.SingleMessage;
import io.mortise.kernel.delivery.publish.PublishRules;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.session.OfflineSessions.WillPublisher;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.state.StateIndex;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.state.StateWriter;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.KeyValueSpace;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The sessions of this node. {@link #start} recovers the state stored by earlier runs. Opening a
 * session is refused before that and after {@link #close}. Thread-safe.
 */
public final class SessionRegistry implements Sessions, SessionHost, AutoCloseable {
    private static final long SWEEP_NANOS = 200_000_000L;
    private static final long TIDY_NANOS = 10_000_000_000L;

    private static final long FLUSH_NANOS = 2_000_000_000L;
    private static final long LOOK_NANOS = 5_000_000_000L;
    private static final long TOMBSTONES_NANOS = 1_000_000_000L;

    private static final long TABLE_SWEEP_NANOS = 900_000_000_000L;
    private static final Refusal NOT_READY =
            new Refusal(
                    Reason.NOT_READY,
                    "sessions are unavailable while the broker is starting, stopping or recovering"
                            + " them");

    private final DeliveryServices services;
    private final RandomGenerator random;
    private final SessionCounters counters;
    private final StateLog<StoredSession> log;
    private final RetainedStore retained;
    private final ExactlyOnceMarks marks;
    private final LoopContexts contexts;
    private final Messages messages;
    private final SessionOwnership slots = new SessionOwnership();
    private final Deadlines deadlines;
    private final OfflineSessions offline;
    private final Executor background;
    private final FailedShards failedShards;
    private final UnsettledPositions unsettled;
    private final PositionTables tables;
    private final ResumeThrottle throttle;
    private final RetainedTombstones cleared;
    private final QueueRegistry queues;
    private final SharedGroups groups;
    private final ExclusiveClaims claims;
    private volatile boolean open;
    private final SessionGauges gauges;
    private final SubscriptionWarnings warnings = new SubscriptionWarnings();
    private final SysTopics sys;
    private final RetainedMessages allRetained;
    private volatile List<Registration> timers = List.of();

    /**
     * Creates a registry that keeps all sessions in memory.
     *
     * @param queues holds the queues of shared subscriptions; must be started first
     * @param random generates incarnation numbers
     */
    public SessionRegistry(
            DeliveryServices services,
            QueueRegistry queues,
            RandomGenerator random,
            Metrics metrics) {
        this(services, queues, random, metrics, null);
    }

    /**
     * Creates a registry.
     *
     * @param queues holds the queues of shared subscriptions; must be started first
     * @param random generates incarnation numbers
     * @param space stores idle sessions and is closed with the registry; null keeps them in memory
     */
    public SessionRegistry(
            DeliveryServices services,
            QueueRegistry queues,
            RandomGenerator random,
            Metrics metrics,
            @Nullable KeyValueSpace space) {
        this.services = services;
        this.queues = queues;
        this.random = random;
        this.counters = new SessionCounters(metrics);
        StateCounters states = new StateCounters(metrics);
        GroupMembers members = new GroupMembers();
        this.claims = members.claims();
        this.log =
                new StateLog<>(
                        TopicNames.SESSIONS,
                        new SessionEvents(members),
                        services,
                        states,
                        space == null ? null : new StateIndex(space));
        this.retained = new RetainedStore(services, states);
        this.tables = new PositionTables(services, states);
        this.throttle = new ResumeThrottle(services, tables);
        this.gauges = new SessionGauges(metrics, log, retained);
        this.marks = new ExactlyOnceMarks(services, states);
        this.contexts = new LoopContexts(services, retained, marks);
        this.sys = new SysTopics(contexts, services.clock());
        this.allRetained = sys.beside(retained);
        this.messages = new BrokerMessages(contexts, services.topics(), () -> open);
        this.background = new SerialExecutor(services.scheduler()::execute);
        this.deadlines = new Deadlines(services.clock().wallMillis());
        this.offline =
                new OfflineSessions(
                        log, contexts, slots, deadlines, background, services, counters);
        this.cleared = new RetainedTombstones(retained, services, background);
        this.unsettled = new UnsettledPositions(log, background);
        this.groups = new SharedGroups(queues, services, members, log::readable);
        this.failedShards = new FailedShards(log, marks, slots, offline, services, background);
    }

    /** Replays the stored state. The stage completes when sessions may be opened. */
    public CompletionStage<Void> start() {
        return log.open()
                .thenCompose(done -> retained.log().open())
                .thenCompose(done -> tables.start())
                .thenCompose(done -> marks.log().open())
                .thenCompose(
                        done ->
                                new ExactlyOnceRecovery(
                                                log,
                                                shard -> true,
                                                marks.log(),
                                                services,
                                                background)
                                        .run())
                .thenCompose(done -> SharedExactlyOnce.recover(log, queues))
                .thenRunAsync(this::begin, background);
    }

    private void begin() {
        log.onReload(failedShards::failed, failedShards::readAgain);
        DelayedExactlyOnce.recover(log, services);
        offline.takeOver();
        unsettled.start();
        groups.start();
        offline.lookAhead();
        Scheduler scheduler = services.scheduler();
        timers =
                List.of(
                        scheduler.repeat(this::sweep, SWEEP_NANOS),
                        scheduler.repeat(this::tidy, TIDY_NANOS),
                        scheduler.repeat(cleared::look, TOMBSTONES_NANOS),
                        scheduler.repeat(log::flush, FLUSH_NANOS),
                        scheduler.repeat(offline::lookAhead, LOOK_NANOS),
                        scheduler.repeat(() -> tables.sweep(log), TABLE_SWEEP_NANOS));
        open = true;
    }

    private void sweep() {
        for (String key : deadlines.due(services.clock().wallMillis())) {
            offline.look(key);
        }
        slots.remind();
        throttle.advance();
    }

    private void tidy() {
        log.tidy();
        retained.log().tidy();
        marks.log().tidy();
        throttle.tidy();
    }

    @Override
    public void open(SessionRequest request, Receiver receiver, OpenCallback callback) {
        String key = StateLog.key(request.principal().tenant(), request.clientId());
        Refusal refusal = usable(key) ? judgeWill(request) : NOT_READY;
        if (refusal != null) {
            releaseWill(request);
            request.loop().execute(() -> callback.completed(null, refusal));
            return;
        }
        slots.claim(key, new Connection(key, request, receiver, callback));
    }

    private boolean usable(String key) {
        return open && failedShards.usable(key);
    }

    /**
     * Returns a refusal if the client could not publish its will, so that it is rejected at connect
     * time rather than when the will is due.
     */
    private @Nullable Refusal judgeWill(SessionRequest request) {
        Will will = request.will();
        if (will == null) {
            return null;
        }
        var who = new WillPublisher(request.principal(), request.host(), request.clientId());
        TenantId tenant = request.principal().tenant();
        Refusal refusal = PublishRules.ahead(services, tenant, who, will.message());
        if (refusal == null) {
            return null;
        }
        boolean name = refusal.reason() == Reason.INVALID_REQUEST;
        Reason reason = name ? Reason.INVALID_TOPIC_NAME : refusal.reason();
        return new Refusal(reason, "the will cannot be published: " + refusal.message());
    }

    private static void releaseWill(SessionRequest request) {
        Will will = request.will();
        if (will != null) {
            will.message().payload().release();
        }
    }

    /** Returns a publisher for the administration API. */
    public DirectPublisher publisher() {
        return new DirectPublisher(contexts, services, () -> open);
    }

    /** Returns the service for publishing and reading without a session. */
    @Override
    public Messages messages() {
        return messages;
    }

    /** Returns the publisher of the broker's {@code $SYS} topics. */
    public SysTopics sys() {
        return sys;
    }

    /** Returns the administrative view of the sessions. */
    public SessionDirectory directory() {
        return new SessionDirectory(this, services);
    }

    /** Returns the administrative view of the retained messages. */
    public RetainedDirectory retainedDirectory() {
        return new RetainedDirectory(retained, services, background);
    }

    @Override
    public PositionTables tables() {
        return tables;
    }

    @Override
    public @Nullable LevelIndex recentLevels(TenantId tenant) {
        return throttle.index(tenant);
    }

    @Override
    public RetainedMessages retained() {
        return allRetained;
    }

    @Override
    public RetainedSink copies() {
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
    public SessionGauges gauges() {
        return gauges;
    }

    @Override
    public ExactlyOnceMarks marks() {
        return marks;
    }

    @Override
    public SharedGroups groups() {
        return groups;
    }

    @Override
    public UnsettledPositions unsettled() {
        return unsettled;
    }

    @Override
    public ExclusiveClaims claims() {
        return claims;
    }

    @Override
    public boolean allSessionsLoaded() {
        return log.readable();
    }

    StateLog<StoredSession> log() {
        return log;
    }

    /**
     * Returns the session if it is connected, else null. Use it only on its connection's event
     * loop.
     */
    @Nullable OnlineSession online(String key) {
        return slots.holder(key) instanceof Connection connection ? connection.session : null;
    }

    /** See {@link SessionDirectory#delete}. */
    CompletionStage<Void> delete(String key) {
        if (!usable(key)) {
            return CompletableFuture.failedFuture(new RefusedException(NOT_READY));
        }
        if (slots.holder(key) instanceof Connection connection) {
            connection.end(
                    new Refusal(Reason.UNKNOWN_RESOURCE, "an operator has deleted the session"));
        }
        return offline.delete(key);
    }

    /** See {@link OfflineSessions#deleteIfIdle}. */
    CompletionStage<Boolean> deleteIfDisconnected(
            String key, Predicate<@Nullable StoredSession> condition) {
        return usable(key)
                ? offline.deleteIfIdle(key, condition)
                : CompletableFuture.failedFuture(new RefusedException(NOT_READY));
    }

    /**
     * Notifies all connections that the broker is shutting down. Wills stay stored for the next
     * start.
     */
    @Override
    public void close() {
        open = false;
        Refusal reason = new Refusal(Reason.SHUTTING_DOWN, "the broker is shutting down");
        for (SessionOwnership.Claim holder : slots.holders()) {
            if (holder instanceof Connection connection) {
                connection.end(reason);
            }
        }
        timers.forEach(Registration::close);
        unsettled.close();
        log.close();
        gauges.close();
    }

    /** One connection's claim on a session, from the connect request until the connection ends. */
    final class Connection implements FailedShards.Dependent {
        private final String key;
        private final SessionRequest request;
        private final Receiver receiver;
        private final OpenCallback callback;
        private @Nullable LoopContext context;
        private volatile @Nullable OnlineSession session;
        private @Nullable Refusal ending;
        private volatile boolean orphanPublished;
        private volatile boolean stored;
        private volatile @Nullable Refusal pendingRefusal;
        private volatile @Nullable PositionTable loadedTable;
        private volatile @Nullable Registration permit;

        Connection(String key, SessionRequest request, Receiver receiver, OpenCallback callback) {
            this.key = key;
            this.request = request;
            this.receiver = receiver;
            this.callback = callback;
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
                refusal =
                        new Refusal(Reason.STORAGE_UNAVAILABLE, "the session cannot be read: " + e);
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
            slots.release(key, this);
        }

        @Override
        public void wanted() {
            String message =
                    "another connection has taken over session '" + request.clientId() + "'";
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
                session.end(reason, End.ABNORMAL);
            }
        }

        /**
         * Cleans up as far as possible after the event loop terminated without closing the session.
         */
        private void abandoned() {
            if (session != null) {
                session.uncount();
                session.releaseClaims();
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
            offline.ended(key, this);
        }

        private void begin() {
            Refusal refused = usable(key) ? pendingRefusal : NOT_READY;
            if (refused != null) { // The shard may have failed while the claim waited.
                refuse(refused);
                return;
            }
            if (!log.pinned(key, this)) {
                granted(); // The shard was reloaded.
                return;
            }
            SessionOpening opening =
                    SessionOpening.decide(log, key, request, random, services.clock());
            Refusal full = opening.admit(request.will(), services.memory());
            if (full != null) {
                refuse(full);
                return;
            }
            if (!hasTurn(opening.state()) || !supplyTable(opening.state())) {
                return;
            }
            byte[] due = orphanPublished ? null : opening.orphanWill();
            if (due == null) {
                context = contexts.acquire(request.principal().tenant(), request.loop());
                stored = opening.kept() || request.will() != null;
                note(opening);
            } else {
                var from =
                        new WillPublisher(opening.principal(), opening.host(), request.clientId());
                offline.publishWill(key, from, due, this::beginAfterWill);
            }
        }

        /** Returns false if the session must wait for a resume permit; opening is then retried. */
        private boolean hasTurn(ResumedState state) {
            if (permit != null) {
                return true;
            }
            permit =
                    throttle.request(
                            request.principal().tenant(),
                            state,
                            refusal -> {
                                pendingRefusal = refusal;
                                beginAgain();
                            });
            return permit == null;
        }

        private void returnPermit() {
            Registration held = permit;
            if (held != null) {
                permit = null;
                held.close();
            }
        }

        private void refuse(Refusal refusal) {
            releaseWill(request);
            callback.completed(null, refusal);
            release();
        }

        /**
         * Returns false if the session's position table must be loaded first; opening is then
         * retried.
         */
        private boolean supplyTable(ResumedState state) {
            long id = state.positions().tableId();
            PositionTable table = loadedTable;
            loadedTable = null;
            if (table == null || table.id() != id) {
                table = tables.cached(id);
            }
            if (table != null) {
                state.table(table);
                return true;
            }
            var _ =
                    tables.load(request.principal().tenant(), id)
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
                                willDelaySeconds()),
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
                contexts.release(request.principal().tenant(), held);
                callback.completed(null, refusal);
                release();
                return;
            }
            if (ending != null) {
                callback.completed(null, ending);
                if (opening.kept()) {
                    long now = services.clock().wallMillis();
                    log.writer(held.turn).append(key, SessionEvents.disconnected(now, false), null);
                }
                leave(held, opening.kept(), true);
                return;
            }
            Journal journal = new Journal(log.writer(held.turn), key, opening.kept());
            OnlineSession opened =
                    new OnlineSession(
                            SessionRegistry.this,
                            this::ended,
                            this::returnPermit,
                            held,
                            request,
                            receiver,
                            journal,
                            opening.state());
            session = opened;
            counters.opened.add(1);
            callback.completed(opened, null);
        }

        /**
         * Called when the session has detached from its feeds, to handle its will and stored state.
         */
        void ended(OnlineSession ended, End end) {
            LoopContext held = Objects.requireNonNull(context);
            session = null;
            leave(held, ended.keepsPosition(), end == End.NORMAL);
        }

        /**
         * Releases the session, or hands it to the job that publishes its will.
         *
         * @param withoutWill true if the will is to be discarded
         */
        private void leave(LoopContext held, boolean kept, boolean withoutWill) {
            boolean will = request.will() != null;
            if (will && withoutWill) {
                log.writer(held.turn).append(key, kept ? SessionEvents.willDone() : null, null);
            }
            contexts.release(request.principal().tenant(), held);
            Reason why = ending == null ? null : ending.reason();
            if (why == Reason.SHUTTING_DOWN || why == Reason.STORAGE_FAILED) {
                release(); // The next start or shard reload handles the will and expiry.
            } else if (will && !withoutWill) {
                handOver();
            } else {
                if (kept) {
                    offline.disconnected(key);
                }
                release();
            }
        }

        private long willDelaySeconds() {
            Will asked = request.will();
            return asked == null ? 0 : asked.delaySeconds();
        }
    }
}
