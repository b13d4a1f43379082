// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.state;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.state.StateLog.Shard;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the states of {@link StateLog}s current on a passive node, so that {@link StateLog#open}
 * reads only the last records after an election. It reads one shard at a time and appends nothing.
 * A shard that it cannot follow is replayed as a whole at the election. Thread-safe.
 */
public final class StateFollower {
    private static final Logger LOG = LoggerFactory.getLogger(StateFollower.class);
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    // Each attempt may fill the heap again, so the delays double.
    private static final long FIRST_RETRY_MINUTES = 1;
    private static final long MAX_RETRY_MINUTES = 60;

    private static final int ROUNDS_PER_FLUSH = 20;
    private static final Refusal CANCELLED = new Refusal(Reason.SHUTTING_DOWN, "the node stops");
    private static final Refusal HEAP_FULL = new Refusal(Reason.QUOTA_EXCEEDED, "the heap is full");

    /** Finds this node's copies of partitions. */
    public interface Replicas {
        /** Returns the replica of a partition, or null while it is not open. */
        @Nullable Partition find(Topic topic, int index);
    }

    /** The part of the stored states that is loaded. */
    public enum Progress {
        LOADING,
        CURRENT,
        /** Some or all shards are no longer followed. */
        INCOMPLETE
    }

    private final DeliveryServices services;
    private final Replicas replicas;
    private final List<FollowedShard<?>> shards = new ArrayList<>();
    private volatile Progress progress = Progress.LOADING;
    private volatile boolean stopping;
    private volatile boolean cancelled;

    /** Completes when the last round has ended. Changed under this object's lock. */
    private volatile CompletableFuture<Void> round = CompletableFuture.completedFuture(null);

    // Used only by the round in progress.
    private long rounds;
    private Progress roundProgress = Progress.LOADING;
    private boolean heapIsFull;
    private long retryMinutes = FIRST_RETRY_MINUTES;

    /** Creates a follower of logs that have not been opened. */
    public StateFollower(List<StateLog<?>> logs, DeliveryServices services, Replicas replicas) {
        this.services = services;
        this.replicas = replicas;
        logs.forEach(this::add);
    }

    private <V> void add(StateLog<V> log) {
        log.shards().forEach(shard -> shards.add(new FollowedShard<>(log, shard)));
    }

    public void start() {
        services.scheduler().execute(this::beginRound);
    }

    public Progress progress() {
        return progress;
    }

    /**
     * Stops after the shard that is being read. The logs may be opened when the stage completes.
     */
    public synchronized CompletionStage<Void> stop() {
        stopping = true;
        return round;
    }

    /** Stops at once, because the logs are about to be closed. */
    public void cancel() {
        cancelled = true;
        stopping = true;
    }

    private void beginRound() {
        synchronized (this) {
            if (stopping) {
                return;
            }
            round = new CompletableFuture<>();
        }
        rounds++;
        heapIsFull = false;
        roundProgress = Progress.CURRENT;
        continueRound(0);
    }

    private void continueRound(int first) {
        for (int i = first; i < shards.size() && !stopping && !heapIsFull; i++) {
            int next = i + 1;
            if (shards.get(i).startReading(() -> continueRound(next))) {
                return;
            }
        }
        if (heapIsFull) {
            LOG.warn(
                    "This node stops following the sessions, queues and retained messages, because"
                        + " its heap is full, and tries again in {} min. An election meanwhile"
                        + " prolongs the failover. If this recurs, raise -Xmx in MORTISE_JAVA_OPTS",
                    retryMinutes);
            shards.forEach(FollowedShard::unfollow);
            progress = Progress.INCOMPLETE;
            services.scheduler().schedule(this::beginRound, TimeUnit.MINUTES.toNanos(retryMinutes));
            retryMinutes = Math.min(2 * retryMinutes, MAX_RETRY_MINUTES);
        } else if (!stopping) {
            progress = roundProgress;
            services.scheduler().schedule(this::beginRound, ROUND_NANOS);
        }
        round.complete(null);
    }

    private @Nullable Refusal objection() {
        return cancelled ? CANCELLED : services.memory().isFull() ? HEAP_FULL : null;
    }

    private void report(Progress ofShard) {
        if (roundProgress != Progress.INCOMPLETE) {
            roundProgress = ofShard;
        }
    }

    private final class FollowedShard<V> {
        private final StateLog<V> log;
        private final Shard<V> shard;
        private boolean abandoned;

        FollowedShard(StateLog<V> log, Shard<V> shard) {
            this.log = log;
            this.shard = shard;
        }

        /** Returns true if a read has started, after which {@code then} is called. */
        boolean startReading(Runnable then) {
            try {
                return startIfBehind(then);
            } catch (RuntimeException e) {
                // An election waits for the end of the round.
                unfollow();
                failed(new Refusal(Reason.INTERNAL_ERROR, e.toString()));
                return false;
            }
        }

        private boolean startIfBehind(Runnable then) {
            Topic topic = services.topics().find(TenantId.DEFAULT, log.name());
            if (topic == null) {
                return false;
            }
            Partition replica = abandoned ? null : replicas.find(topic, shard.index);
            if (replica == null) {
                report(abandoned ? Progress.INCOMPLETE : Progress.LOADING);
                return false;
            }
            if (rounds % ROUNDS_PER_FLUSH == 0) {
                log.replay().flushFollowed(shard, replica);
            }
            if (log.replay().isCurrent(shard, replica)) {
                return false;
            }
            log.replay()
                    .follow(
                            shard,
                            replica,
                            StateFollower.this::objection,
                            failure -> {
                                if (failure != null && !cancelled) {
                                    failed(failure);
                                }
                                then.run();
                            });
            return true;
        }

        private void failed(Refusal failure) {
            if (failure.equals(HEAP_FULL)) {
                heapIsFull = true;
            } else if (failure.remedy() == Remedy.RETRY_LATER) {
                report(Progress.LOADING);
            } else {
                abandoned = true;
                report(Progress.INCOMPLETE);
                LOG.warn(
                        "Cannot follow shard {} of {}, which is loaded when this node is elected:"
                                + " {}",
                        shard.index,
                        log.name(),
                        failure.message());
            }
        }

        void unfollow() {
            log.replay().unfollow(shard);
        }
    }
}
