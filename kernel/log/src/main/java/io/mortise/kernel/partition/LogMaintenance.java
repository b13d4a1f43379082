// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs the periodic work on a host's logs: retention, compaction, the eviction of idle memory, and
 * the {@link ReplayBound}. Thread-safe.
 */
final class LogMaintenance implements Registration {
    private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);

    private final PartitionContext context;
    private final Collection<PartitionLog> logs;
    private final @Nullable Replicas replicas;
    private final Compactor compactor;
    private final List<Registration> timers;
    private final BacklogSurveys surveys;

    /**
     * Starts the timers.
     *
     * @param logs a live view of the host's logs
     * @param replicas null on a single node
     */
    LogMaintenance(
            PartitionContext context, Collection<PartitionLog> logs, @Nullable Replicas replicas) {
        this.context = context;
        this.logs = logs;
        this.replicas = replicas;
        PartitionOptions options = context.options();
        Scheduler scheduler = context.scheduler();
        this.compactor = new Compactor(context, logs);
        this.surveys = new BacklogSurveys(context, logs);
        var replay = new ReplayBound(logs, options);
        this.timers =
                List.of(
                        scheduler.repeat(
                                this::evictIdleChunks, Math.max(1, options.idleNanos() / 2)),
                        scheduler.repeat(replay::enforce, Math.max(1, options.idleNanos() / 3)),
                        scheduler.repeat(this::retain, options.retentionNanos()),
                        scheduler.repeat(this::compact, options.compactionNanos()));
    }

    boolean isFrozen() {
        return compactor.isHeld();
    }

    /** See {@link LogHost#freezeForBackup}. */
    Registration freeze() {
        Registration compaction = compactor.hold();
        List<Registration> staying =
                logs.stream().map(log -> log.trimming().holds().suspendRescues()).toList();
        return () -> {
            staying.forEach(Registration::close);
            compaction.close();
        };
    }

    private void evictIdleChunks() {
        long idle = context.options().idleNanos();
        context.memory().evictIdle(context.clock().nanoTime() - idle);
    }

    private void compact() {
        compactor.run();
        if (!surveys.run().isEmpty()) {
            compactor.run();
        }
    }

    private void retain() {
        boolean follows = replicas != null && !replicas.isLeader();
        if (!follows && !context.readers().areRecovered()) {
            return;
        }
        long now = context.clock().wallMillis();
        forEach(logs, log -> retain(log, follows, now));
        if (!follows) {
            forEach(surveys.run(), log -> log.trimming().retain(now));
        }
    }

    private void retain(PartitionLog log, boolean follows, long now) {
        log.state().expireProducers(now - context.options().producerExpiryMillis());
        if (replicas != null) {
            log.trimming().deleteBelowStart();
        }
        log.tier().local().check();
        if (!follows) {
            log.trimming().retain(now); // only the leader knows the holds
        }
        log.trimming().shrinkActiveExtent();
    }

    private static void forEach(Collection<PartitionLog> logs, Consumer<PartitionLog> retention) {
        for (PartitionLog log : logs) {
            try {
                retention.accept(log);
            } catch (RuntimeException e) {
                LOG.error(
                        "Cannot apply retention to {}; retrying at the next retention check",
                        log,
                        e);
            }
        }
    }

    @Override
    public void close() {
        compactor.close();
        timers.forEach(Registration::close);
    }
}
