// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.Metadata.Decision;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Queues metadata commands and keeps at most one proposed entry in flight. Waiting commands are
 * decided as a batch, each against the image that results from the commands before it.
 */
final class CommandQueue {
    private static final Logger LOG = LoggerFactory.getLogger(CommandQueue.class);
    private static final int MAX_WAITING = 10_000;
    private static final int MAX_COMMANDS = 500;
    private static final int MAX_RECORDS = 1_000;

    /** The maximum time for which a {@link Turn} blocks other commands. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The maximum number of attempts for a command that conflicts with concurrent changes. */
    private static final int MAX_ATTEMPTS = 100;

    /** A command, or with a null decision the request for a turn. */
    private record Command<T>(
            @Nullable Decision<T> decision, CompletableFuture<T> outcome, int attempt) {
        Command(@Nullable Decision<T> decision) {
            this(decision, new CompletableFuture<>(), 1);
        }

        Command<T> again() {
            return new Command<>(decision, outcome, attempt + 1);
        }
    }

    /**
     * A time in which the image does not change, so that a broker node can decide on it. It ends
     * with one command, when it is closed, or after {@link #TURN_NANOS}. Thread-safe.
     */
    final class Turn implements AutoCloseable {
        private final AtomicBoolean ended = new AtomicBoolean();

        boolean hasEnded() {
            return ended.get();
        }

        /** Submits a command, which comes first unless the turn has ended. */
        <T> CompletionStage<T> submit(Decision<T> decision) {
            if (!ended.compareAndSet(false, true)) {
                return CommandQueue.this.submit(decision);
            }
            var command = new Command<>(decision);
            next(List.of(command));
            return command.outcome;
        }

        @Override
        public void close() {
            if (ended.compareAndSet(false, true)) {
                next(List.of());
            }
        }
    }

    private record Decided<T>(Command<T> command, T result) {
        void complete() {
            command.outcome.complete(result);
        }
    }

    private record Batch(
            String proposal, List<Decided<?>> decided, List<MetadataRecord> records, long base) {}

    private final MetadataLog log;
    private final Scheduler scheduler;
    private final Supplier<MetadataImage> image;
    private final String proposer;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Command<?>> waiting = new ArrayDeque<>();
    private boolean draining;
    private boolean closed;
    private long proposals;
    private @Nullable Batch inFlight;
    private volatile boolean unavailable;

    /**
     * Creates an empty queue.
     *
     * @param image supplies the current image
     * @param proposer the prefix of proposal ids, which must be unique among all nodes and runs
     */
    CommandQueue(
            MetadataLog log, Scheduler scheduler, Supplier<MetadataImage> image, String proposer) {
        this.log = log;
        this.scheduler = scheduler;
        this.image = image;
        this.proposer = proposer;
    }

    /** See {@link Metadata#change}. */
    <T> CompletionStage<T> submit(Decision<T> decision) {
        return enqueue(new Command<>(decision));
    }

    /** Completes with a turn once the earlier commands are applied. */
    CompletionStage<Turn> takeTurn() {
        return enqueue(new Command<Turn>(null));
    }

    private <T> CompletionStage<T> enqueue(Command<T> command) {
        lock.lock();
        try {
            if (closed) {
                return refused(Reason.SHUTTING_DOWN, "the broker is shutting down");
            }
            if (waiting.size() >= MAX_WAITING) {
                return refused(Reason.BUSY, MAX_WAITING + " metadata commands are already waiting");
            }
            waiting.add(command);
            wake();
        } finally {
            lock.unlock();
        }
        return command.outcome;
    }

    static <T> CompletionStage<T> refused(Reason reason, String message) {
        return CompletableFuture.failedFuture(new RefusedException(reason, message));
    }

    /**
     * Called when this node has applied an entry, regardless of which node proposed it.
     *
     * @param stale true if the entry was based on an outdated image and changed nothing, so its
     *     commands must be decided again
     */
    void applied(String proposal, boolean stale) {
        Batch batch = takeInFlight(proposal);
        if (batch != null) {
            markAvailable();
        }
        if (batch != null && stale) {
            decideAgain(batch);
        } else if (batch != null) {
            finish(batch, null);
        }
    }

    /** Returns the number of commands that have not been decided yet. */
    int waiting() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }

    /** Returns false if the last proposal failed. */
    boolean available() {
        return !unavailable;
    }

    /** Fails the waiting commands and rejects new ones. */
    void close() {
        List<Command<?>> left;
        lock.lock();
        try {
            closed = true;
            left = new ArrayList<>(waiting);
            waiting.clear();
        } finally {
            lock.unlock();
        }
        RefusedException stopping =
                new RefusedException(Reason.SHUTTING_DOWN, "the broker is shutting down");
        left.forEach(command -> command.outcome.completeExceptionally(stopping));
    }

    private void wake() {
        if (!draining && !waiting.isEmpty()) {
            draining = true;
            scheduler.execute(this::drain);
        }
    }

    private void drain() {
        Command<?> request = poll(true);
        if (request != null) {
            grantTurn(request);
            return;
        }
        Batch batch = decide();
        if (batch.records.isEmpty()) {
            log.nothingToPropose(batch.base);
            finish(batch, null);
            return;
        }
        lock.lock();
        try {
            inFlight = batch;
        } finally {
            lock.unlock();
        }
        try {
            propose(batch);
        } catch (RuntimeException e) {
            LOG.error(
                    "Could not propose an entry to the metadata log; its commands are refused.", e);
            proposed(batch, e);
        }
    }

    @SuppressWarnings("unchecked") // Only takeTurn creates a command without a decision.
    private void grantTurn(Command<?> request) {
        var turn = new Turn();
        scheduler.schedule(turn::close, TURN_NANOS);
        ((Command<Turn>) request).outcome.complete(turn);
    }

    private void propose(Batch batch) {
        byte[] entry =
                RecordCodec.write(new RecordCodec.Entry(batch.base, batch.proposal, batch.records));
        log.propose(entry).whenComplete((_, failure) -> proposed(batch, failure));
    }

    /**
     * Handles a failed proposal. {@link #applied} completes committed entries, earlier or later.
     */
    private void proposed(Batch batch, @Nullable Throwable failure) {
        if (failure != null && takeInFlight(batch.proposal) != null) {
            RefusedException refused = unavailable(failure);
            markUnavailable(refused);
            finish(batch, refused);
        }
    }

    /** Marks metadata as unavailable and logs that once per outage. */
    private void markUnavailable(RefusedException why) {
        if (!unavailable) {
            unavailable = true;
            LOG.warn(
                    "Metadata is unavailable: topics, users and rules cannot be changed until it"
                            + " recovers, but existing ones are still served. Cause: {}",
                    why.getMessage());
        }
    }

    private void markAvailable() {
        if (unavailable) {
            unavailable = false;
            LOG.info("Metadata is available again.");
        }
    }

    private static RefusedException unavailable(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        if (failure instanceof RefusedException refused) {
            return refused;
        }
        return cause instanceof RefusedException refused
                ? refused
                : new RefusedException(
                        Reason.METADATA_UNAVAILABLE, "metadata: " + failure.getMessage());
    }

    /** Decides waiting commands in order, until none is left or the entry is full. */
    private Batch decide() {
        MetadataImage base = image.get();
        MetadataImage speculative = base;
        List<Decided<?>> decided = new ArrayList<>();
        List<MetadataRecord> records = new ArrayList<>();
        Command<?> command = poll(false);
        while (command != null) {
            speculative = decide(command, speculative, decided, records);
            boolean full = decided.size() >= MAX_COMMANDS || records.size() >= MAX_RECORDS;
            command = full ? null : poll(false);
        }
        return new Batch(proposer + "-" + ++proposals, decided, records, base.version());
    }

    /** Removes the first waiting command if it is of the given kind. */
    private @Nullable Command<?> poll(boolean turn) {
        lock.lock();
        try {
            Command<?> first = waiting.peek();
            return first != null && (first.decision == null) == turn ? waiting.remove() : null;
        } finally {
            lock.unlock();
        }
    }

    private <T> MetadataImage decide(
            Command<T> command,
            MetadataImage before,
            List<Decided<?>> decided,
            List<MetadataRecord> records) {
        try {
            Change<T> change = requireNonNull(command.decision).decide(before);
            MetadataImage after = Replay.apply(before, change.records());
            records.addAll(change.records());
            decided.add(new Decided<>(command, change.result()));
            return after;
        } catch (RefusedException e) {
            command.outcome.completeExceptionally(e);
        } catch (RuntimeException e) {
            LOG.error("A metadata command failed; nothing was changed.", e);
            command.outcome.completeExceptionally(
                    new RefusedException(
                            Reason.INTERNAL_ERROR,
                            "the change failed because of an internal error. See the broker's"
                                    + " log"));
        }
        return before;
    }

    private @Nullable Batch takeInFlight(String proposal) {
        lock.lock();
        try {
            Batch batch = inFlight;
            if (batch == null || !batch.proposal.equals(proposal)) {
                return null;
            }
            inFlight = null;
            return batch;
        } finally {
            lock.unlock();
        }
    }

    /** Completes or fails the commands of a batch, and starts the next batch. */
    private void finish(Batch batch, @Nullable RefusedException failure) {
        for (Decided<?> decided : batch.decided) {
            if (failure == null) {
                decided.complete();
            } else {
                decided.command.outcome.completeExceptionally(failure);
            }
        }
        next(List.of());
    }

    private void decideAgain(Batch batch) {
        List<Command<?>> commands = new ArrayList<>();
        for (Decided<?> decided : batch.decided) {
            if (decided.command.attempt < MAX_ATTEMPTS) {
                commands.add(decided.command.again());
            } else {
                decided.command.outcome.completeExceptionally(
                        new RefusedException(
                                Reason.BUSY,
                                "other nodes have changed the metadata during each of "
                                        + MAX_ATTEMPTS
                                        + " attempts; try again"));
            }
        }
        next(commands);
    }

    private void next(List<Command<?>> again) {
        lock.lock();
        try {
            for (int i = again.size() - 1; i >= 0; i--) {
                waiting.addFirst(again.get(i));
            }
            draining = false;
            wake();
        } finally {
            lock.unlock();
        }
    }

    /** Fails the batch in flight, because it is no longer possible to know if it was applied. */
    void giveUp(String why) {
        Batch batch = inFlightNow();
        if (batch != null && takeInFlight(batch.proposal) != null) {
            finish(batch, new RefusedException(Reason.METADATA_UNAVAILABLE, "metadata: " + why));
        }
    }

    private @Nullable Batch inFlightNow() {
        lock.lock();
        try {
            return inFlight;
        } finally {
            lock.unlock();
        }
    }
}
