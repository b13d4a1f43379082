// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Turns the leader's sequenced batches and its other operations into entries, for one term. An
 * entry is never proposed twice.
 *
 * <p>An entry costs each member about the same CPU however few messages it carries, so the entry
 * after one that is not full waits for its commit. A message that finds the log idle does not wait.
 *
 * <p>One dedicated thread calls {@link #run}. A simulation calls {@link #runOnce} instead.
 */
public final class EntryProposer implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(EntryProposer.class);

    /** The longest time for which an entry waits for the commit of its predecessor. */
    private static final long MAX_WAIT_NANOS = 8_000_000;

    /** An operation other than batches, and the stage that completes when it is applied. */
    private record Command(ByteBuffer operation, CompletableFuture<Void> applied) {}

    /**
     * A command whose last byte is in the entry with the given sequence number, or an earlier one.
     */
    private record ProposedCommand(long sequence, CompletableFuture<Void> applied) {}

    private final GroupLog group;
    private final Replicas replicas;
    private final ReplicationOptions options;
    private final Clock clock;
    private final long term;
    private final LongSupplier orderStamp;
    private final Consumer<String> onFailure;
    private final Queue<Command> commands = new ConcurrentLinkedQueue<>();
    private final Queue<ProposedCommand> proposedCommands = new ConcurrentLinkedQueue<>();

    /** When each entry in flight was proposed. The group's log publishes the elements. */
    private final long[] proposedNanos;

    private volatile long proposedEntries;
    private volatile long appliedEntries;

    /**
     * When the last entry was applied, or when the oldest in flight was proposed if that is later.
     */
    private volatile long progressNanos;

    private volatile @Nullable Thread asleep;
    private volatile @Nullable Thread awaitingCommit;
    private volatile @Nullable RefusedException stopped;

    // The body that is being proposed. Used only by the proposing thread.
    private final Queue<ByteBuffer> pieces = new ArrayDeque<>();
    private final List<FetchedBatches> borrowed = new ArrayList<>();
    private int bodyBytes;
    private volatile int unsentBytes;

    EntryProposer(
            GroupLog group,
            Replicas replicas,
            ReplicationOptions options,
            Clock clock,
            long term,
            LongSupplier orderStamp,
            Consumer<String> onFailure) {
        this.group = group;
        this.replicas = replicas;
        this.options = options;
        this.clock = clock;
        this.term = term;
        this.orderStamp = orderStamp;
        this.onFailure = onFailure;
        this.proposedNanos = new long[options.entriesInFlight()];
    }

    long term() {
        return term;
    }

    /**
     * Queues an operation. The stage completes on the applying thread, or fails at {@link #stop}.
     */
    CompletionStage<Void> submit(ByteBuffer operation) {
        var command = new Command(operation, new CompletableFuture<>());
        commands.add(command);
        failCommandsIfStopped();
        wake();
        return command.applied();
    }

    /** Returns the time since an entry in flight was proposed. */
    long ageNanos(long sequence) {
        return clock.nanoTime() - proposedNanos[Math.floorMod(sequence, proposedNanos.length)];
    }

    /** Called when this node has applied the entry with the given sequence number. */
    void applied(long sequence) {
        progressNanos = clock.nanoTime();
        appliedEntries = sequence + 1;
        LockSupport.unpark(awaitingCommit);
        if (hasUnsent()) {
            wake();
        }
        for (ProposedCommand next;
                (next = proposedCommands.peek()) != null && next.sequence() <= sequence; ) {
            proposedCommands.remove(next);
            next.applied().complete(null);
        }
    }

    /** Returns how long entries have been in flight without any of them being applied. */
    long stalledNanos() {
        return proposedEntries == appliedEntries ? 0 : clock.nanoTime() - progressNanos;
    }

    /** Returns true if all sequenced batches and all operations have been applied. */
    boolean isIdle() {
        return !hasUnsent() && proposedEntries == appliedEntries;
    }

    /** Stops proposing. The caller must call {@link #failCommandsIfStopped} afterwards. */
    void stop(RefusedException why) {
        stopped = why;
        wake();
    }

    /** Fails the operations that have not been applied, on the calling thread. */
    void failCommandsIfStopped() {
        RefusedException why = stopped;
        if (why == null) {
            return;
        }
        for (Command next; (next = commands.poll()) != null; ) {
            next.applied().completeExceptionally(why);
        }
        for (ProposedCommand next; (next = proposedCommands.poll()) != null; ) {
            next.applied().completeExceptionally(why);
        }
    }

    void wake() {
        Thread thread = asleep;
        if (thread != null) {
            asleep = null; // avoids repeated unpark calls
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void run() {
        while (stopped == null) {
            if (runOnce()) {
                awaitNextEntry();
            } else {
                asleep = Thread.currentThread();
                if (!hasWork() && stopped == null) {
                    LockSupport.park(this);
                }
                asleep = null;
            }
        }
        releaseBody();
    }

    /** Lets messages accumulate until the last entry is applied, unless it is full. */
    private void awaitNextEntry() {
        if (bodyBytes >= options.entryBytes()) {
            return;
        }
        long deadlineNanos = clock.nanoTime() + MAX_WAIT_NANOS;
        awaitingCommit = Thread.currentThread();
        while (appliedEntries < proposedEntries
                && stopped == null
                && deadlineNanos - clock.nanoTime() > 0) {
            LockSupport.parkNanos(this, deadlineNanos - clock.nanoTime());
        }
        awaitingCommit = null;
    }

    /** Returns true if {@link #runOnce} has work to do. */
    public boolean hasWork() {
        return stopped == null
                && proposedEntries - appliedEntries < options.entriesInFlight()
                && hasUnsent();
    }

    private boolean hasUnsent() {
        return unsentBytes > 0 || !commands.isEmpty() || replicas.hasUnproposed();
    }

    /** Proposes at most one entry. Returns false if there was nothing to do. */
    public boolean runOnce() {
        if (!hasWork()) {
            return false;
        }
        try {
            if (unsentBytes == 0) {
                collectBody();
            }
            if (unsentBytes > 0) {
                proposeEntry();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("Cannot propose an entry to the cluster", e);
            onFailure.accept("an entry could not be proposed: " + e);
        }
        failCommandsIfStopped();
        return true;
    }

    /** Collects operations until the body has the target size. Only its last one may exceed it. */
    private void collectBody() {
        int target = options.entryBytes();
        List<CompletableFuture<Void>> included = new ArrayList<>(0);
        bodyBytes = 0;
        for (Command next; bodyBytes < target && (next = commands.poll()) != null; ) {
            included.add(next.applied());
            add(next.operation());
        }
        for (Replica next; bodyBytes < target && (next = replicas.pollUnproposed()) != null; ) {
            addBatches(next, target - bodyBytes);
        }
        unsentBytes = bodyBytes;
        long lastSequence = proposedEntries + Math.ceilDiv(bodyBytes, maxPartBytes()) - 1;
        included.forEach(
                applied -> proposedCommands.add(new ProposedCommand(lastSequence, applied)));
    }

    private void addBatches(Replica replica, int maxBytes) {
        FetchedBatches batches = replica.takeUnproposed(maxBytes);
        if (batches == null) {
            return;
        }
        borrowed.add(batches);
        add(Operations.batchesPrefix(Replicas.Key.of(replica.id()), batches.sizeInBytes()));
        for (FetchedBatches.Part part : batches.parts()) {
            add(((FetchedBatches.Memory) part).bytes().nioBuffer());
        }
    }

    private void add(ByteBuffer piece) {
        pieces.add(piece);
        bodyBytes += piece.remaining();
    }

    /** Returns the size above which a body spans entries. */
    private int maxPartBytes() {
        return 2 * options.entryBytes();
    }

    /** Copies the next part of the body, because the group retains entries and rings are reused. */
    private void proposeEntry() {
        int partBytes = Math.min(unsentBytes, maxPartBytes());
        ByteBuffer entry = ByteBuffer.allocate(EntryHeader.BYTES + partBytes);
        long sequence = proposedEntries;
        new EntryHeader(term, sequence, orderStamp.getAsLong(), bodyBytes, bodyBytes - unsentBytes)
                .write(entry);
        while (entry.hasRemaining()) {
            ByteBuffer piece = pieces.element();
            int length = Math.min(piece.remaining(), entry.remaining());
            piece.get(entry.array(), entry.position(), length);
            entry.position(entry.position() + length);
            if (!piece.hasRemaining()) {
                pieces.remove();
            }
        }
        long nowNanos = clock.nanoTime();
        proposedNanos[Math.floorMod(sequence, proposedNanos.length)] = nowNanos;
        if (sequence == appliedEntries) {
            progressNanos = nowNanos;
        }
        proposedEntries = sequence + 1;
        int remaining = unsentBytes - partBytes;
        unsentBytes = remaining;
        if (remaining == 0) {
            releaseBody();
        }
        if (stopped == null) {
            group.propose(entry.array());
        }
    }

    private void releaseBody() {
        pieces.clear();
        borrowed.forEach(FetchedBatches::close);
        borrowed.clear();
    }
}
