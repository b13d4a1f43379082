// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.move;

import io.mortise.kernel.partition.core.DamagedRange;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.engine.GenerationChain.Link;
import io.mortise.kernel.partition.engine.Generations;
import io.mortise.kernel.partition.engine.HostedEngine;
import io.mortise.kernel.partition.lifecycle.LogControl;
import io.mortise.kernel.partition.move.GenerationCopy.Chunk;
import io.mortise.kernel.partition.retention.RewriteGate;
import io.mortise.kernel.partition.settings.GenerationalTopic;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.Durability;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogFailedException;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Moves the older generations of one partition to the engine of its last one, while the topic asks
 * for that. Unless stated otherwise, the methods run under the lock of {@link LogControl}.
 *
 * <p>An older generation receives no appends, and the {@link RewriteGate} keeps compaction and
 * thinning away from it, so only its start offset can change while it is copied. The copy has the
 * same batches at the same offsets. The state of producers, transactions, epochs and stubs refers
 * to offsets only, and therefore stays valid. One write of the generation file puts the copy in the
 * place of the original; a crash or a failure before that discards the copy.
 */
public final class RecordMove {
    private static final Logger LOG = LoggerFactory.getLogger(RecordMove.class);

    /** The space that a copy leaves to clients, above the engine's reserve. */
    private static final long SPARE_BYTES = 32 << 20;

    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LogStateMachine log;
    private final LogControl control;
    private final Generations generations;
    private final RewriteGate rewrites;
    private final MoveTurns turns;
    private final PartitionContext context;

    /** True from the request for a turn until that turn ends. */
    private boolean queued;

    private boolean retryScheduled;
    private long retryNanos = FIRST_RETRY_NANOS;
    private volatile @Nullable GenerationCopy copy;
    private volatile @Nullable String problem;

    public RecordMove(
            LogStateMachine log,
            LogControl control,
            RewriteGate rewrites,
            MoveTurns turns,
            PartitionContext context) {
        this.log = log;
        this.control = control;
        this.generations = control.generations();
        this.rewrites = rewrites;
        this.turns = turns;
        this.context = context;
    }

    /** Returns what remains to be moved to an engine. Thread-safe; does not block. */
    public MoveProgress progress(String engine) {
        if (!(log.storage() instanceof GenerationChain chain)) {
            return MoveProgress.unknown(1, log.unavailable().message());
        }
        List<Link> remaining = outside(chain, engine);
        GenerationCopy current = copy; // it ends after its original has been deleted
        if (remaining.isEmpty() && current == null) {
            return MoveProgress.COMPLETE;
        }
        long copied =
                current != null && remaining.contains(current.original())
                        ? current.copiedBytes()
                        : 0;
        long bytes = Math.max(0, chain.bytesOutside(engine) - copied);
        String why = isBehind(chain) ? control.engineChangeFailure() : problem;
        return new MoveProgress(1, bytes, why == null ? null : log.info().label() + ": " + why);
    }

    private static List<Link> outside(GenerationChain chain, String engine) {
        return chain.links().stream().filter(it -> !it.engine().name().equals(engine)).toList();
    }

    private boolean isBehind(GenerationChain chain) {
        return Generations.behind(chain, PartitionSettings.of(log.info().topic()));
    }

    /** Returns the generations that are to be moved now, oldest first. */
    private List<Link> pending(GenerationChain chain) {
        boolean wanted = log.info().topic() instanceof GenerationalTopic it && it.movesRecords();
        return wanted && log.isOpen() && !isBehind(chain)
                ? outside(chain, chain.active().engine().name())
                : List.of();
    }

    /** Deletes what an interrupted move has left, and asks for a turn if there is work. */
    public void resume(GenerationChain open) {
        deleteLeftovers(open);
        if (!queued && !pending(open).isEmpty()) {
            queued = true;
            turns.await(() -> step(this::advance));
        }
    }

    /** Gives up the copy in progress, if there is one. */
    public void interrupt() {
        GenerationCopy current = copy;
        if (current != null) {
            current.stop();
            copy = null;
        }
        generations.abandonCopy();
        rewrites.release();
    }

    private interface Step {
        /** Returns true if another step will follow in this turn. */
        boolean run(GenerationChain open) throws IOException;
    }

    /** Takes the lock for one step of this partition's turn. */
    private void step(Step step) {
        control.runExclusively(
                () -> {
                    GenerationChain open = control.storage();
                    boolean continues = false;
                    try {
                        continues = open != null && attempt(step, open);
                    } finally {
                        if (!continues) {
                            queued = false;
                            turns.end();
                        }
                    }
                });
    }

    private boolean attempt(Step step, GenerationChain open) {
        try {
            return step.run(open);
        } catch (IOException | RuntimeException | LinkageError e) {
            failed(open, e);
            return false;
        }
    }

    private boolean advance(GenerationChain open) throws IOException {
        List<Link> pending = pending(open);
        GenerationCopy current = copy;
        if (current != null && (!pending.contains(current.original()) || current.isOvertaken())) {
            interrupt();
            current = null;
        }
        if (current == null) {
            deleteLeftovers(open);
            if (pending.isEmpty()) {
                problem = null;
                return false;
            }
            if (!rewrites.tryHold()) {
                retryIn(FIRST_RETRY_NANOS);
                return false;
            }
            current = begin(open, pending.getFirst());
        }
        if (current.isComplete()) {
            commit(open, current);
        } else {
            copyChunk(open, current);
        }
        return true;
    }

    private GenerationCopy begin(GenerationChain open, Link original) throws IOException {
        HostedEngine target = open.active().engine();
        requireDurable(target);
        requireUndamaged(original.log());
        requireRoom(target, original.sizeBytes());
        LogStorage from = original.log();
        long first = readOriginal(open, from.startOffset(), () -> GenerationCopy.firstOffset(from));
        LogConfig config = log.info().settings().logConfig(Durability.DISK, first);
        var begun =
                new GenerationCopy(
                        original, target, generations.beginCopy(original, target, config));
        copy = begun;
        return begun;
    }

    /** The request was checked, but this node's engine may differ, or have been upgraded since. */
    private static void requireDurable(HostedEngine target) throws IOException {
        if (!target.engine().durabilities().contains(Durability.DISK)) {
            throw new IOException(
                    "storage engine %s does not support durability DISK on this node"
                            .formatted(target.name()));
        }
    }

    /** Avoids copying up to a known damage again and again. */
    private void requireUndamaged(LogStorage original) throws IOException {
        for (DamagedRange range : context.damage().all()) {
            if (range.log().equals(log.info().logId())
                    && range.from() < original.endOffset()
                    && (range.to() < 0 || range.to() > original.startOffset())) {
                throw new IOException(
                        range + ". Restore the topic, or delete its records up to there");
            }
        }
    }

    /** A move must not make the engine refuse the records of clients. */
    private static void requireRoom(HostedEngine target, long bytes) throws IOException {
        if (target.writer().disk().check() < bytes + SPARE_BYTES) {
            throw new IOException(
                    "the copy needs %d MB above the reserve of storage engine %s. Free space on its disk"
                            .formatted((bytes + SPARE_BYTES) >> 20, target.name()));
        }
        String full = target.writer().fullEngine();
        if (full != null) {
            throw new IOException(full);
        }
    }

    private interface Read<T> {
        T get() throws IOException;
    }

    /** Reports the failures of the partition's own log as any other reader does. */
    private <T> T readOriginal(GenerationChain open, long offset, Read<T> read) throws IOException {
        try {
            return read.get();
        } catch (CorruptLogException e) {
            context.damage().found(log.info().logId(), log.toString(), offset, e);
            throw e;
        } catch (LogFailedException e) {
            log.storageFailed(open, e);
            throw e;
        }
    }

    private void copyChunk(GenerationChain open, GenerationCopy current) throws IOException {
        requireRoom(current.target(), current.remainingBytes());
        Chunk chunk = readOriginal(open, current.position(), current::read);
        var _ =
                current.write(chunk)
                        .whenCompleteAsync(
                                (_, failure) -> step(now -> written(now, current, chunk, failure)),
                                context.scheduler()::execute);
    }

    private boolean written(
            GenerationChain open, GenerationCopy current, Chunk chunk, @Nullable Throwable failure)
            throws IOException {
        if (current.equals(copy)) {
            if (failure != null) {
                throw new IOException(
                        "storage engine %s cannot write the copy: %s"
                                .formatted(current.target().name(), failure.getMessage()),
                        failure);
            }
            current.verify(chunk);
        }
        return advance(open);
    }

    private void commit(GenerationChain open, GenerationCopy complete) throws IOException {
        complete.followStart();
        generations.commitCopy(open, complete.original(), control.openingEpoch());
        copy = null;
        rewrites.release();
        problem = null;
        retryNanos = FIRST_RETRY_NANOS;
        context.scheduler().execute(() -> step(this::advance));
    }

    private void failed(GenerationChain open, Throwable cause) {
        String why = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        if (!why.equals(problem)) {
            LOG.error(
                    "Cannot move the older records of {}; they stay where they are, and the move"
                            + " will be retried",
                    log,
                    cause);
        }
        problem = why;
        interrupt();
        if (generations.known()) {
            deleteLeftovers(open);
        } else {
            reopen(open, cause);
        }
        retryIn(retryNanos);
        retryNanos = Math.min(MAX_RETRY_NANOS, 2 * retryNanos);
    }

    private void deleteLeftovers(GenerationChain open) {
        try {
            generations.deleteLeftovers();
        } catch (IOException e) {
            LOG.warn("Cannot delete the logs that {} no longer needs", log, e);
            if (!generations.known()) {
                reopen(open, e);
            }
        }
    }

    private void reopen(GenerationChain open, Throwable cause) {
        log.storageFailed(
                open,
                new IOException(
                        "the contents of the partition's generation file are unknown after a"
                                + " failure",
                        cause));
    }

    private void retryIn(long nanos) {
        if (!retryScheduled) {
            retryScheduled = true;
            context.scheduler().schedule(() -> control.runExclusively(this::retry), nanos);
        }
    }

    private void retry() {
        retryScheduled = false;
        GenerationChain open = control.storage();
        if (open != null) {
            resume(open);
        }
    }
}
