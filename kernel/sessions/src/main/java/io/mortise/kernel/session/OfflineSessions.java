// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.append.PublishingClient;
import io.mortise.kernel.delivery.loop.LoopContext;
import io.mortise.kernel.delivery.loop.LoopContexts;
import io.mortise.kernel.delivery.message.SingleMessage;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Publishes the wills of stored sessions without a connection, and deletes these sessions when they
 * expire. A job owns the session meanwhile, so the client's next connection is ordered after the
 * will.
 */
final class OfflineSessions {
    private static final Logger LOG = LoggerFactory.getLogger(OfflineSessions.class);

    /** Deadlines within this time are held in memory. */
    private static final long SOON_MILLIS = 15_000;

    private static final long AGAIN_MILLIS = 1_000;

    /** A will that cannot be published for this long is discarded. */
    private static final long PATIENCE_MILLIS = 60_000;

    private final StateLog<StoredSession> log;
    private final LoopContexts contexts;
    private final SessionOwnership slots;
    private final Deadlines deadlines;
    private final Executor background;
    private final DeliveryServices services;
    private final SessionCounters counters;

    OfflineSessions(
            StateLog<StoredSession> log,
            LoopContexts contexts,
            SessionOwnership slots,
            Deadlines deadlines,
            Executor background,
            DeliveryServices services,
            SessionCounters counters) {
        this.log = log;
        this.contexts = contexts;
        this.slots = slots;
        this.deadlines = deadlines;
        this.background = background;
        this.services = services;
        this.counters = counters;
    }

    /** The will and the deadlines of a stored session. */
    private record Due(
            Principal principal, String host, byte @Nullable [] will, long willAt, long expiryAt) {
        long next() {
            return will == null ? expiryAt : Math.min(willAt, expiryAt);
        }

        WillPublisher publisher(String key) {
            return new WillPublisher(principal, host, StateLog.id(key));
        }
    }

    /** Called after a start to mark the connections of the previous run as ended. */
    void takeOver() {
        log.shards().forEach(this::takeOver);
    }

    /**
     * Marks the sessions of a shard that are stored as connected, but have no owner, as
     * disconnected, and schedules the deadlines of all its sessions.
     */
    void takeOver(StateLog.Shard<StoredSession> shard) {
        List<String> orphans = new ArrayList<>();
        List<String> offline = new ArrayList<>();
        log.each(
                shard,
                (key, stored) -> {
                    (lostConnection(stored) ? orphans : offline).add(key);
                });
        for (String key : orphans) {
            Job job = new Job(key);
            if (slots.claimIdle(key, job)) {
                log.pin(key, job);
                job.append(SessionEvents.disconnected(services.clock().wallMillis(), true));
                job.release();
                offline.add(key);
            }
        }
        offline.forEach(this::disconnected);
    }

    /**
     * Appends events to a session unless it has an owner. Must be called on the background
     * executor.
     */
    void changeIfIdle(String key, Function<@Nullable StoredSession, List<ByteBuf>> events) {
        Job job = new Job(key);
        if (slots.claimIdle(key, job)) {
            try {
                log.pin(key, job);
                log.with(key, events).forEach(job::append);
            } finally {
                job.release();
            }
        }
    }

    private LoopContext acquire() {
        return contexts.acquire(TenantId.DEFAULT, background);
    }

    /**
     * Returns true if a persistent session is still stored as connected. The caller ensures that no
     * connection owns it.
     */
    private static boolean lostConnection(@Nullable StoredSession stored) {
        return stored != null
                && stored.disconnectedAtMillis == StoredSession.CONNECTED
                && !stored.endsWithConnection();
    }

    /** Takes over a session from its closed connection to process its will and expiry. */
    void ended(String key, SessionOwnership.Claim connection) {
        Job job = new Job(key);
        if (slots.pass(key, connection, job)) {
            background.execute(job::run);
        }
    }

    /** Schedules the next deadline of a session whose connection has ended. */
    void disconnected(String key) {
        if (log.offloadsStates()) {
            background.execute(() -> remember(key, due(key)));
        } else {
            remember(key, due(key));
        }
    }

    /** Schedules a deadline if it is near. {@link #lookAhead} finds the later ones. */
    private void remember(String key, @Nullable Due due) {
        if (due != null && due.next() < services.clock().wallMillis() + SOON_MILLIS) {
            deadlines.add(due.next(), key);
        }
    }

    /** Schedules the near deadlines of disconnected sessions. May block. */
    void lookAhead() {
        long soon = services.clock().wallMillis() + SOON_MILLIS;
        log.due(soon, (key, atMillis) -> deadlines.add(atMillis, key));
    }

    private @Nullable Due due(String key) {
        return log.with(key, OfflineSessions::due);
    }

    private static @Nullable Due due(@Nullable StoredSession stored) {
        if (stored == null || lostConnection(stored)) {
            return null;
        }
        return new Due(
                stored.principal,
                stored.host,
                stored.will,
                stored.willAtMillis(),
                stored.expiryAtMillis());
    }

    /** Processes a session's due will or expiry, unless the session has an owner. */
    void look(String key) {
        Job job = new Job(key);
        if (slots.claimIdle(key, job)) {
            background.execute(job::run);
        }
    }

    /** Owns a disconnected session while it processes the will and the expiry. */
    private final class Job implements SessionOwnership.Claim {
        private final String key;

        Job(String key) {
            this.key = key;
        }

        @Override
        public void granted() {
            background.execute(this::run);
        }

        @Override
        public void wanted() {
            // The job releases the session soon anyway.
        }

        void run() {
            try {
                log.pin(key, this);
                if (log.with(key, OfflineSessions::lostConnection)) {
                    append(SessionEvents.disconnected(services.clock().wallMillis(), true));
                }
                step();
            } catch (UncheckedIOException | IllegalStateException failed) {
                LOG.error(
                        "Cannot process the will and expiry of session '{}'; retrying",
                        key,
                        failed);
                again();
            }
        }

        private void step() {
            Due due = due(key);
            long now = services.clock().wallMillis();
            if (due == null) {
                release();
            } else if (due.will() != null && due.willAt() <= now) {
                publish(due.publisher(key), due.will(), refusal -> published(due, refusal));
            } else if (due.expiryAt() <= now) {
                forget();
                release();
            } else {
                remember(key, due);
                release();
            }
        }

        private void published(Due due, @Nullable Refusal refusal) {
            long now = services.clock().wallMillis();
            if (refusal != null && passes(refusal)) {
                if (due.willAt() < 0) {
                    append(SessionEvents.disconnected(now, false)); // Starts the retry period.
                }
                if (due.willAt() < 0 || now - due.willAt() < PATIENCE_MILLIS) {
                    again();
                    return;
                }
            }
            tell(key, refusal);
            if (due.expiryAt() <= now) {
                forget();
            } else {
                append(SessionEvents.willDone());
            }
            step();
        }

        private void forget() {
            if (log.with(key, stored -> stored != null && !stored.endsWithConnection())) {
                counters.expired.add(1);
            }
            append(null);
        }

        /** Schedules a retry. A client that connects meanwhile finds the session unchanged. */
        private void again() {
            deadlines.add(services.clock().wallMillis() + AGAIN_MILLIS, key);
            release();
        }

        void release() {
            log.unpin(key, this);
            slots.release(key, this);
        }

        private void append(@Nullable ByteBuf event) {
            LoopContext context = acquire();
            log.writer(context.turn).append(key, event, null);
            contexts.release(TenantId.DEFAULT, context);
        }
    }

    /**
     * Deletes a session before it expires, if it meets a condition once its current owner has
     * released it. Completes with true if the session was deleted.
     */
    CompletionStage<Boolean> delete(String key, Predicate<@Nullable StoredSession> condition) {
        Deletion deletion = new Deletion(key, condition);
        slots.claim(key, deletion);
        return deletion.done;
    }

    /**
     * Deletes a session if it has no owner and meets a condition, which is tested while no client
     * can open the session. Completes with true if the session was deleted.
     */
    CompletionStage<Boolean> deleteIfIdle(
            String key, Predicate<@Nullable StoredSession> condition) {
        Deletion deletion = new Deletion(key, condition);
        if (!slots.claimIdle(key, deletion)) {
            return CompletableFuture.completedFuture(false);
        }
        deletion.granted();
        return deletion.done;
    }

    /**
     * Deletes a session as expiry does: a pending will is published first (MQTT 5.0, 3.1.3.2.2).
     */
    private final class Deletion implements SessionOwnership.Claim {
        private final String key;
        private final Predicate<@Nullable StoredSession> condition;
        private final CompletableFuture<Boolean> done = new CompletableFuture<>();
        private boolean selected;

        Deletion(String key, Predicate<@Nullable StoredSession> condition) {
            this.condition = condition;
            this.key = key;
        }

        @Override
        public void granted() {
            background.execute(this::run);
        }

        @Override
        public void wanted() {
            // The deletion releases the session soon anyway.
        }

        private void run() {
            Due due;
            try {
                log.pin(key, this);
                due = due(key);
                selected = log.with(key, condition::test);
            } catch (UncheckedIOException | IllegalStateException failed) {
                end(
                        new Refusal(
                                Reason.STORAGE_UNAVAILABLE,
                                "the session cannot be read: " + failed));
                return;
            }
            if (!selected) {
                end(null);
            } else if (due == null || due.will() == null) {
                forget();
            } else {
                publishWill(key, due.publisher(key), due.will(), this::forget);
            }
        }

        private void forget() {
            LoopContext context = acquire();
            log.writer(context.turn)
                    .append(
                            key,
                            null,
                            refusal -> {
                                contexts.release(TenantId.DEFAULT, context);
                                end(refusal);
                            });
        }

        private void end(@Nullable Refusal refusal) {
            log.unpin(key, this);
            slots.release(key, this);
            if (refusal == null) {
                done.complete(selected);
            } else {
                done.completeExceptionally(new RefusedException(refusal));
            }
        }
    }

    /**
     * Returns true if a refusal is transient, as for a topic that does not exist yet or a partition
     * that is about to get a leader.
     */
    private static boolean passes(Refusal refusal) {
        return refusal.remedy() == Remedy.RETRY_LATER || refusal.remedy() == Remedy.GO_ELSEWHERE;
    }

    private static void tell(String key, @Nullable Refusal refusal) {
        if (refusal != null) {
            LOG.warn("The will of session '{}' was not published: {}", key, refusal);
        }
    }

    /**
     * Publishes a will on behalf of a caller that already owns the session.
     *
     * @param then runs on the background executor when the will is durable or refused
     */
    void publishWill(String key, WillPublisher from, byte[] will, Runnable then) {
        background.execute(
                () ->
                        publish(
                                from,
                                will,
                                refusal -> {
                                    tell(key, refusal);
                                    then.run();
                                }));
    }

    /** Publishes a will. Must be called on the background executor. */
    private void publish(WillPublisher from, byte[] will, PublishCallback callback) {
        TenantId tenant = from.principal().tenant();
        LoopContext context = contexts.acquire(tenant, background);
        long now = services.clock().wallMillis();
        context.publisher()
                .publish(
                        from,
                        SingleMessage.decode(Unpooled.wrappedBuffer(will), now),
                        null,
                        refusal -> {
                            contexts.release(tenant, context);
                            callback.completed(refusal);
                        },
                        null);
    }

    /** Publishes a will on behalf of a disconnected client. */
    record WillPublisher(Principal principal, String host, String id, PublishSequence sequence)
            implements PublishingClient {
        WillPublisher(Principal principal, String host, String id) {
            this(principal, host, id, new PublishSequence());
        }

        @Override
        public boolean isExemptFromQuotas() {
            return true;
        }

        @Override
        public byte @Nullable [] origin() {
            return null;
        }

        @Override
        public void stalled() {
            // A single message needs no backpressure.
        }

        @Override
        public void resumed() {
            // Nothing was paused.
        }
    }
}
