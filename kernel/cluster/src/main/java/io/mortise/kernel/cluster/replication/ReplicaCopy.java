// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.partition.Replicas;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Copies what this node lacks from the other nodes, while it is out of the group. It chooses the
 * source, limits the rate, and repeats {@link CopyPass passes} until the group's log can supply the
 * rest. Each step is one task of the scheduler. Thread-safe.
 */
public final class ReplicaCopy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCopy.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int NO_SOURCE = -1;

    /** The copy makes up for this much of the time that slow steps have lost, such as a force. */
    private static final long MAX_ARREARS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The way to the other nodes. */
    public interface Sources {
        /** Returns the ids of the nodes that may have a complete replica, the best one first. */
        List<Integer> candidates();

        /**
         * Passes a request to a node's {@link Replicator#serveCopy}, and returns the result.
         *
         * @throws RefusedException with {@code BUSY} if the node does not answer
         */
        byte[] call(int nodeId, byte[] request);
    }

    private final Sources sources;
    private final StandbyVoter voter;
    private final Replicas replicas;
    private final ReplicatedMetadataLog metadata;
    private final Checkpointer checkpointer;
    private final ReplicaFaults faults;
    private final ReplicationOptions options;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Consumer<@Nullable String> outcome;

    /** Held during a step, so that no file is written after {@link #close}. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile String progress = "it is looking for a source";
    private volatile boolean closed;

    // Guarded by the lock.
    private final Set<Integer> failedSources = new HashSet<>();
    private int sourceId = NO_SOURCE;
    private @Nullable CopyPass pass;
    private long previousPassBytes = Long.MAX_VALUE;
    private long waitingSinceNanos;
    private long reportedNanos;

    /** The time at which the rate allows the bytes that have been copied so far. */
    private long dueNanos;

    /**
     * Creates a copy without starting it.
     *
     * @param outcome receives null when the copy is complete, or the reason why it has failed
     */
    ReplicaCopy(
            Sources sources,
            StandbyVoter voter,
            Replicas replicas,
            ReplicatedMetadataLog metadata,
            Checkpointer checkpointer,
            ReplicaFaults faults,
            ReplicationOptions options,
            Clock clock,
            Scheduler scheduler,
            Consumer<@Nullable String> outcome) {
        this.sources = sources;
        this.voter = voter;
        this.replicas = replicas;
        this.metadata = metadata;
        this.checkpointer = checkpointer;
        this.faults = faults;
        this.options = options;
        this.clock = clock;
        this.scheduler = scheduler;
        this.outcome = outcome;
        this.waitingSinceNanos = clock.nanoTime();
        this.reportedNanos = waitingSinceNanos;
        this.dueNanos = waitingSinceNanos;
    }

    void start() {
        scheduler.execute(this::run);
    }

    /** Describes the progress for an operator. */
    String progress() {
        return progress;
    }

    private void run() {
        lock.lock();
        try {
            if (!closed) {
                long delayNanos = Math.max(stepOrRetry(), dueNanos - clock.nanoTime());
                if (!closed && delayNanos > 0) {
                    scheduler.schedule(this::run, delayNanos);
                } else if (!closed) {
                    scheduler.execute(this::run);
                }
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.error("Cannot store the copy of the cluster's logs", e);
            end("its copy cannot be stored: " + e.getMessage());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the time until the next step. */
    private long stepOrRetry() throws IOException {
        try {
            return replicas.isDeleting() ? RETRY_NANOS : step();
        } catch (RefusedException refused) {
            String why =
                    (sourceId == NO_SOURCE ? "" : "node " + sourceId + ": ")
                            + refused.refusal().message();
            progress = (pass == null ? "it" : pass.describe() + ", and") + " is waiting: " + why;
            if (refused.refusal().reason() == Reason.CORRUPT
                    || clock.nanoTime() - waitingSinceNanos > timeoutNanos()) {
                changeSource(why);
            }
            return RETRY_NANOS;
        }
    }

    /** A source that needs this node's vote must first hold an election and write a checkpoint. */
    private long timeoutNanos() {
        return options.sourceTimeoutNanos()
                + (voter.isVoting()
                        ? 2 * (options.commitTimeoutNanos() + options.checkpointNanos())
                        : 0);
    }

    private long step() throws IOException {
        long earliestNanos = clock.nanoTime() - (pass == null ? 0 : MAX_ARREARS_NANOS);
        if (dueNanos - earliestNanos < 0) {
            dueNanos = earliestNanos;
        }
        CopyPass running = pass == null ? beginPass() : pass;
        pass = running;
        if (!replicas.isDeleting() && running.step()) {
            endPass(running);
        }
        long nowNanos = clock.nanoTime();
        progress = running.describe();
        if (nowNanos - reportedNanos >= REPORT_NANOS) {
            reportedNanos = nowNanos;
            LOG.info("This node has copied {}", progress);
        }

        long delayNanos = Math.max(0, dueNanos - nowNanos);
        waitingSinceNanos = nowNanos + delayNanos;
        return delayNanos;
    }

    private CopyPass beginPass() throws IOException {
        if (sourceId == NO_SOURCE) {
            sourceId = nextSource();
        }
        if (sourceId == NO_SOURCE) {
            throw new RefusedException(Reason.BUSY, "no node with a complete replica is reachable");
        }
        Checkpoint own = checkpointer.written();
        byte[] response = call(CopyProtocol.request(CopyProtocol.CHECKPOINT));
        Checkpoint target = Checkpoint.decode(CopyProtocol.Response.decode(response).bytes());
        if (target.progress().position().index() < own.progress().position().index()) {
            // This node's Raft log may no longer have the entries in between.
            voter.start(own);
            throw new RefusedException(Reason.BUSY, "its checkpoint is older than this node's");
        }
        if (target.progress().position().index() < 0 && faults.needsCheckpoint()) {
            throw new RefusedException(Reason.BUSY, "it has no checkpoint yet");
        }
        voter.close();
        checkpointer.beginCopy();
        return new CopyPass(sourceId, this::call, replicas, metadata, faults, target);
    }

    /** Sends a request to the source, and counts the response against the rate. */
    private byte[] call(byte[] request) {
        byte[] response = sources.call(sourceId, request);
        dueNanos += response.length * 1_000_000_000L / options.copyBytesPerSecond();
        return response;
    }

    private int nextSource() {
        return sources.candidates().stream()
                .filter(it -> !failedSources.contains(it))
                .findFirst()
                .orElse(NO_SOURCE);
    }

    private void endPass(CopyPass complete) throws IOException {
        checkpointer.adopt(complete.checkpoint());
        LOG.info(
                "This node has copied {} MB from node {}, up to entry {}",
                complete.bytes() >> 20,
                sourceId,
                complete.checkpoint().progress().position().index());
        pass = null;
        failedSources.clear();
        if (complete.bytes() <= options.lastPassBytes() || complete.bytes() >= previousPassBytes) {
            end(null); // A further pass would not get closer.
        }
        previousPassBytes = complete.bytes();
    }

    /** Without another source the node tries to join, because the group may need its vote. */
    private void changeSource(String why) throws IOException {
        closePass();
        failedSources.add(sourceId);
        sourceId = nextSource();
        waitingSinceNanos = clock.nanoTime();
        if (sourceId == NO_SOURCE) {
            end("it cannot copy what it lacks: " + why);
        } else {
            LOG.warn(
                    "The copy continues from node {}, because it has stopped at {}", sourceId, why);
        }
    }

    private void closePass() throws IOException {
        CopyPass open = pass;
        pass = null;
        if (open != null) {
            open.close();
        }
    }

    private void end(@Nullable String failure) {
        if (!closed) {
            closed = true;
            outcome.accept(failure);
        }
    }

    /** Stops the copy, and waits for a step in progress. */
    @Override
    public void close() throws IOException {
        closed = true;
        lock.lock();
        try (voter) {
            closePass();
        } finally {
            lock.unlock();
        }
    }
}
