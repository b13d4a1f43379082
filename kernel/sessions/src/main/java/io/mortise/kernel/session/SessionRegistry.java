// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.SerialExecutor;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.loop.BrokerMessages;
import io.mortise.kernel.delivery.loop.DirectPublisher;
import io.mortise.kernel.delivery.loop.LoopContexts;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.PublishRules;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.session.OfflineSessions.WillPublisher;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.state.StateIndex;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.LogId;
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
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.KeyValueSpace;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The sessions of this node. {@link #start} recovers the state stored by earlier runs. Opening a
 * session waits a limited time for that, and is refused after {@link #close}. Thread-safe.
 */
public final class SessionRegistry implements Sessions, SessionHost, AutoCloseable {
    private static final long SWEEP_NANOS = 200_000_000L;
    private static final long TIDY_NANOS = 10_000_000_000L;

    private static final long FLUSH_NANOS = 2_000_000_000L;
    private static final long LOOK_NANOS = 5_000_000_000L;
    private static final long SAVE_NANOS = 1_000_000_000L;
    private static final long COUNT_NANOS = 1_000_000_000L;
    private static final long TOMBSTONES_NANOS = 1_000_000_000L;
    private static final long RETAINED_EXPIRY_NANOS = 1_000_000_000L;

    private static final long TABLE_SWEEP_NANOS = 900_000_000_000L;

    /** How long after the start clients wait for the recovery. Some give up at a refusal. */
    private static final long RECOVERY_WAIT_NANOS = 10_000_000_000L;

    static final Refusal NOT_READY =
            new Refusal(
                    Reason.NOT_READY,
                    "sessions are unavailable while the broker is starting, stopping or recovering"
                            + " them");

    private final DeliveryServices services;
    private final RandomGenerator random;
    private final SessionCounters counters;
    private final StateLog<StoredSession> log;
    private final TenantState tenantState;
    private final RetainedStore retained;
    private final ExactlyOnceMarks marks;
    private final LoopContexts contexts;
    private final Messages messages;
    private final SessionOwnership slots = new SessionOwnership();

    /** The number of claims so far, by a hash of the session's key. */
    private final AtomicIntegerArray claimCounts = new AtomicIntegerArray(1 << 14);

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
    private final RemovedUsersClaims removedUsersClaims;
    private final SessionMetadata metadata;
    private volatile boolean open;
    private final SessionGauges gauges;
    private final SubscriptionWarnings warnings = new SubscriptionWarnings();
    private final SysTopics sys;
    private final LocalRetained allRetained;
    private final Borrowers borrowers = new Borrowers();
    private final PendingSaves saves = new PendingSaves();
    private final TaskGate recovery = new TaskGate();
    private volatile Registration recoveryWait = () -> {};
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
        this(services, queues, random, metrics, null, SessionMetadata.EMPTY);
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
            @Nullable KeyValueSpace space,
            SessionMetadata metadata) {
        this.metadata = metadata;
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
        this.sys = new SysTopics(this::deliverUnstored, services.clock());
        long heapLimitBytes =
                services.memory() instanceof BrokerMemory memory
                        ? memory.stateLimitBytes()
                        : Long.MAX_VALUE;
        this.tenantState = new TenantState(log, metadata, services.clock(), heapLimitBytes);
        this.retained = new RetainedStore(services, states, sys, tenantState);
        this.tables = new PositionTables(services, states);
        this.throttle = new ResumeThrottle(services, tables);
        this.gauges = new SessionGauges(metrics, log, retained);
        this.marks = new ExactlyOnceMarks(services, states);
        this.contexts = new LoopContexts(services, retained, marks);

        this.allRetained = new LocalRetained(sys, retained);
        this.messages = new BrokerMessages(contexts, services.topics(), () -> open);
        this.background = new SerialExecutor(services.scheduler()::execute);
        this.deadlines = new Deadlines(services.clock().wallMillis());
        this.offline =
                new OfflineSessions(
                        log, contexts, slots, deadlines, background, services, counters);
        this.cleared = new RetainedTombstones(retained, services, background);
        this.unsettled = new UnsettledPositions(log, background);
        this.groups =
                new SharedGroups(
                        queues,
                        services,
                        members,
                        counters.droppedQos0,
                        () -> log.readable() && borrowers.knowsAllHolders(),
                        metadata::allowsHiddenQueues);
        contexts.onUnstored(
                (tenant, single) -> {
                    groups.unstored().deliver(tenant, single);
                    borrowers.deliverUnstored(tenant, single);
                });
        this.removedUsersClaims =
                new RemovedUsersClaims(log, claims, offline, services.security(), metadata);
        this.failedShards = new FailedShards(log, marks, slots, offline, services, background);
        recovery.close();
    }

    /** Returns the logs that a passive node may follow before {@link #start}. */
    public List<StateLog<?>> stateLogs() {
        return List.of(retained.log(), log, tables.log(), marks.log());
    }

    /** Starts the time for which clients wait for the recovery before they are refused. */
    public void limitRecoveryWait() {
        recoveryWait = services.scheduler().schedule(recovery::open, RECOVERY_WAIT_NANOS);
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
                .thenRunAsync(this::begin, background)
                .whenComplete((_, _) -> endRecoveryWait());
    }

    private void endRecoveryWait() {
        recoveryWait.close();
        recovery.open();
    }

    private void begin() {
        retained.serve();
        log.onReload(failedShards::failed, failedShards::readAgain);
        DelayedExactlyOnce.recover(log, services);
        failedShards.advanceIdleMarks();
        unsettled.start();
        groups.start();
        borrowers.start(
                background,
                () -> {
                    offline.takeOver();
                    offline.lookAhead();
                });
        tenantState.scanIfDue();
        Scheduler scheduler = services.scheduler();
        timers =
                List.of(
                        scheduler.repeat(this::sweep, SWEEP_NANOS),
                        scheduler.repeat(this::tidy, TIDY_NANOS),
                        scheduler.repeat(cleared::look, TOMBSTONES_NANOS),
                        scheduler.repeat(retained::removeExpired, RETAINED_EXPIRY_NANOS),
                        scheduler.repeat(() -> saves.runRound(Integer.MAX_VALUE), SAVE_NANOS),
                        scheduler.repeat(tenantState::scanIfDue, COUNT_NANOS),
                        scheduler.repeat(log::flush, FLUSH_NANOS),
                        scheduler.repeat(offline::lookAhead, LOOK_NANOS),
                        scheduler.repeat(() -> tables.sweep(log), TABLE_SWEEP_NANOS));
        open = true;
    }

    private void deliverUnstored(TenantId tenant, ByteBuf single) {
        contexts.deliverUnstored(tenant, single);
    }

    /**
     * Returns the offset from which the next start reads a partition, which must therefore stay
     * local.
     */
    public long recoveryOffset(LogId partition) {
        return marks.markOf(new PartitionKey(partition.topicId(), partition.partition()));
    }

    private void sweep() {
        if (borrowers.knowsAllHolders()) {
            deadlines.due(services.clock().wallMillis()).forEach(offline::look);
            background.execute(removedUsersClaims::check);
        }
        slots.remind();
        throttle.advance();
    }

    private void tidy() {
        log.tidy();
        retained.log().tidy();
        marks.log().tidy();
        failedShards.advanceIdleMarks();
        throttle.tidy();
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
        open(request, new LocalRequester(this, gone, receiver, callback));
    }

    void open(SessionRequest request, SessionRequester requester) {
        recovery.pass(
                () -> {
                    if (borrowers.knowsAllHolders() || mayBeLent(request)) {
                        borrowers.whenHoldersAreKnown(() -> claimIfWanted(request, requester));
                    } else {
                        claimIfWanted(request, requester);
                    }
                });
    }

    /**
     * Returns true if the log shows the session as connected, so that its will and its messages in
     * flight depend on the broker nodes' lists. A node that names another one finds it taken over.
     */
    private boolean mayBeLent(SessionRequest request) {
        return log.withPinned(
                StateLog.key(request.principal().tenant(), request.clientId()),
                stored -> stored != null && stored.disconnectedAtMillis == StoredSession.CONNECTED);
    }

    /**
     * A request may have waited so long that its client has connected again, elsewhere. So may the
     * confirmation, which therefore counts only if the session has not been claimed since it was
     * requested.
     */
    private void claimIfWanted(SessionRequest request, SessionRequester requester) {
        String key = StateLog.key(request.principal().tenant(), request.clientId());
        int stripe = Math.floorMod(key.hashCode(), claimCounts.length());
        int claimsBefore = claimCounts.get(stripe);
        requester.confirm(
                wanted -> {
                    if (!wanted) {
                        refuse(request, requester, Uplink.ABANDONED);
                    } else if (claimCounts.compareAndSet(stripe, claimsBefore, claimsBefore + 1)) {
                        claim(key, request, requester);
                    } else {
                        claimIfWanted(request, requester);
                    }
                });
    }

    /** Gives a session to the broker node that held it under an earlier active node. */
    void adopt(
            SessionRequest request, SessionOpening.Adoption adoption, SessionRequester requester) {
        String key = StateLog.key(request.principal().tenant(), request.clientId());
        var connection = new SessionConnection(this, key, request, requester, adoption);
        if (slots.claimIdle(key, connection)) {
            connection.granted();
        } else {
            requester.refused(SessionOpening.Adoption.TAKEN);
        }
    }

    private void claim(String key, SessionRequest request, SessionRequester requester) {
        Refusal invalid = usable(key) ? judgeWill(request) : NOT_READY;
        Refusal refusal = invalid == null ? judgeTakeover(key, request) : invalid;
        if (refusal == null) {
            slots.claim(key, new SessionConnection(this, key, request, requester, null));
        } else {
            refuse(request, requester, refusal);
        }
    }

    private static void refuse(SessionRequest request, SessionRequester requester, Refusal why) {
        SessionConnection.releaseWill(request);
        request.loop().execute(() -> requester.refused(why));
    }

    boolean usable(String key) {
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

    /** Refuses another user before the session's client would be disconnected for it. */
    private @Nullable Refusal judgeTakeover(String key, SessionRequest request) {
        SessionHolder online = request.cleanStart() ? null : holder(key);
        UserChange change =
                online == null || !online.keepsPosition() ? null : userChange(key, request);
        if (change == null) {
            return null;
        }
        List<AddressFilter> unreadable = change.unreadable(services.security(), metadata);
        return unreadable.isEmpty()
                ? null
                : change.refuse(services.security(), unreadable.getFirst());
    }

    @Nullable UserChange userChange(String key, SessionRequest request) {
        return log.withPinned(
                key,
                stored ->
                        UserChange.of(
                                stored, request, services.topics(), services.clock().wallMillis()));
    }

    @Override
    public CompletionStage<GroupProgress> groupProgress(TenantId tenant, AddressFilter shared) {
        return groups().progress(tenant, shared);
    }

    @Override
    public boolean hasSubscribers(TenantId tenant, Address address) {
        return !open || !borrowers.isEmpty() || services.filters().mayMatch(tenant, address);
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
    public LocalRetained retained() {
        return allRetained;
    }

    /** Returns the sink that stores the copies of retained messages. */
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

    SessionGauges gauges() {
        return gauges;
    }

    ExactlyOnceMarks marks() {
        return marks;
    }

    SharedGroups groups() {
        return groups;
    }

    UnsettledPositions unsettled() {
        return unsettled;
    }

    @Override
    public SessionMetadata metadata() {
        return metadata;
    }

    /** Returns the counts of each tenant's retained messages and sessions. */
    public TenantState tenantState() {
        return tenantState;
    }

    @Override
    public @Nullable Refusal admitStoredSubscription(TenantId tenant, String filter) {
        return tenantState.admitSubscription(tenant, filter);
    }

    ExclusiveClaims claims() {
        return claims;
    }

    @Override
    public @Nullable Refusal admit(String what, boolean stored) {
        return services.memory().admit(what);
    }

    @Override
    public boolean isFull() {
        return services.memory().isFull();
    }

    @Override
    public void whenSaveIsDue(LoopTurn turn, Runnable save, boolean overdue) {
        if (overdue) {
            save.run();
        } else {
            saves.add(turn, save);
        }
    }

    @Override
    public void whenCurrent(LoopTurn turn, Runnable task) {
        turn.execute(task);
    }

    DeliveryServices services() {
        return services;
    }

    RandomGenerator random() {
        return random;
    }

    SessionOwnership slots() {
        return slots;
    }

    OfflineSessions offline() {
        return offline;
    }

    LoopContexts contexts() {
        return contexts;
    }

    ResumeThrottle throttle() {
        return throttle;
    }

    QueueRegistry queues() {
        return queues;
    }

    Borrowers borrowers() {
        return borrowers;
    }

    StateLog<StoredSession> log() {
        return log;
    }

    /** Returns the session if it is connected, else null. */
    @Nullable SessionHolder holder(String key) {
        return slots.holder(key) instanceof SessionConnection connection
                ? connection.session()
                : null;
    }

    /** See {@link SessionDirectory#delete}. */
    CompletionStage<Boolean> delete(String key, Predicate<@Nullable StoredSession> condition) {
        if (!usable(key) || !borrowers.knowsAllHolders()) {
            return CompletableFuture.failedFuture(new RefusedException(NOT_READY));
        }
        if (slots.holder(key) instanceof SessionConnection connection) {
            connection.end(
                    new Refusal(Reason.UNKNOWN_RESOURCE, "an operator has deleted the session"));
        }
        return offline.delete(key, condition);
    }

    /** See {@link OfflineSessions#deleteIfIdle}. */
    CompletionStage<Boolean> deleteIfDisconnected(
            String key, Predicate<@Nullable StoredSession> condition) {
        return usable(key) && borrowers.knowsAllHolders()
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
        endRecoveryWait();
        Refusal reason = new Refusal(Reason.SHUTTING_DOWN, "the broker is shutting down");
        for (SessionOwnership.Claim holder : slots.holders()) {
            if (holder instanceof SessionConnection connection) {
                connection.end(reason);
            }
        }
        timers.forEach(Registration::close);
        unsettled.close();
        log.close();
        gauges.close();
    }
}
