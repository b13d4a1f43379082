// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.state.StateRecords;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Handles a shard of the session log that failed and is being reloaded. State that was confirmed to
 * its connections may be lost, so they are closed. Once they have released their sessions,
 * exactly-once publishes are recovered. No session of the shard can be opened until then.
 * Thread-safe.
 */
final class FailedShards {
    private static final Logger LOG = LoggerFactory.getLogger(FailedShards.class);
    private static final long LOOK_NANOS = 5_000_000L;

    /** A claim that may depend on the state that a shard held before it failed. */
    interface Dependent extends SessionOwnership.Claim {
        boolean dependsOn(StateLog.Shard<StoredSession> shard);

        /** Asks the holder to release the session soon. */
        void end(Refusal reason);
    }

    private final StateLog<StoredSession> log;
    private final ExactlyOnceMarks marks;
    private final SessionOwnership slots;
    private final OfflineSessions offline;
    private final DeliveryServices services;
    private final Executor background;
    private final AtomicIntegerArray recovering = new AtomicIntegerArray(StateRecords.SHARDS);

    FailedShards(
            StateLog<StoredSession> log,
            ExactlyOnceMarks marks,
            SessionOwnership slots,
            OfflineSessions offline,
            DeliveryServices services,
            Executor background) {
        this.log = log;
        this.marks = marks;
        this.slots = slots;
        this.offline = offline;
        this.services = services;
        this.background = background;
    }

    /** Returns true if the sessions in the key's shard may be opened. */
    boolean usable(String key) {
        return recovering.get(log.shard(key).index) == 0 && log.readable(key);
    }

    /** Advances the idle recovery marks, unless a failed shard still needs them. */
    void advanceIdleMarks() {
        background.execute(
                () -> {
                    if (log.readable()
                            && log.shards().stream()
                                    .allMatch(it -> recovering.get(it.index) == 0)) {
                        marks.advanceIdle(background);
                    }
                });
    }

    /** Called before a failed shard is reloaded. */
    void failed(StateLog.Shard<StoredSession> shard) {
        recovering.incrementAndGet(shard.index);
        endDependents(shard);
    }

    private boolean endDependents(StateLog.Shard<StoredSession> shard) {
        Refusal reason =
                new Refusal(
                        Reason.STORAGE_FAILED,
                        "the log that stores the session has failed; connect again");
        boolean any = false;
        for (SessionOwnership.Claim holder : slots.holders()) {
            if (holder instanceof Dependent dependent && dependent.dependsOn(shard)) {
                dependent.end(reason);
                any = true;
            }
        }
        return any;
    }

    /**
     * Called after a shard was reloaded. Starts recovery once the shard's connections have finished
     * their pending operations.
     */
    void readAgain(StateLog.Shard<StoredSession> shard) {
        if (endDependents(shard)) {
            services.scheduler().schedule(() -> readAgain(shard), LOOK_NANOS);
            return;
        }
        new ExactlyOnceRecovery(log, shard::equals, marks.log(), services, background)
                .run()
                .whenCompleteAsync((done, failed) -> recovered(shard, failed), background);
    }

    private void recovered(StateLog.Shard<StoredSession> shard, @Nullable Throwable failed) {
        if (failed != null) {
            LOG.error(
                    "Cannot recover the QoS 2 publishes of session shard {}; retransmitted"
                            + " publishes may be stored twice",
                    shard.index,
                    failed);
        }
        offline.takeOver(shard);
        recovering.decrementAndGet(shard.index);
    }
}
