// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.journal.JournalFrames.LedgerOffset;
import io.mortise.kernel.journal.JournalFrames.PutPack;
import io.mortise.kernel.remote.RecentLatency;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Appends the packs that a group's leader gets. Confined to the event loop of its streams. */
final class LedgerAppends {
    private static final long MAX_PENDING_BYTES =
            Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 8);

    private final Ledgers ledgers;
    private final Executor loop;
    private final Clock clock;
    private final Metrics.Counter written;
    private final RecentLatency commits;
    private volatile long writtenBytes;
    private volatile long pendingBytes;
    private volatile long progressNanos;
    private long newestEpoch;

    LedgerAppends(Ledgers ledgers, Executor loop, Clock clock, Metrics metrics) {
        this.ledgers = ledgers;
        this.loop = loop;
        this.clock = clock;
        this.written =
                metrics.counter(
                        "mortise_journal_written_bytes_total",
                        "Bytes of the packs that this journal node has committed as the leader");
        this.commits = new RecentLatency(clock);
        metrics.gauge(
                "mortise_journal_commit_seconds",
                "Recent duration of a pack's commit on this journal node, as the leader",
                () -> commitNanos() / 1e9);
    }

    /** Returns the duration of the recent commits, or of a stall in progress. Thread-safe. */
    long commitNanos() {
        return Math.max(commits.nanos(), TimeUnit.MILLISECONDS.toNanos(stalledMillis()));
    }

    /** Thread-safe. */
    long writtenBytes() {
        return writtenBytes;
    }

    /** See {@link JournalFrames.NodeState#stalledMillis}. */
    int stalledMillis() {
        return pendingBytes == 0
                ? 0
                : Math.clamp(
                        TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - progressNanos),
                        0,
                        Integer.MAX_VALUE);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes.
    void put(PutPack pack, Reply reply) {
        int bytes = pack.content().readableBytes();
        if (pendingBytes > MAX_PENDING_BYTES) {
            reply.refuse(new Refusal(Reason.BUSY, "too many packs are waiting for their commit"));
            return;
        }
        long startNanos = clock.nanoTime();
        progressNanos = pendingBytes == 0 ? startNanos : progressNanos;
        pendingBytes += bytes;
        var token = new CompletableFuture<LedgerOffset>();
        reply.sendWhenDone(
                token.whenComplete((_, failure) -> ended(bytes, startNanos, failure == null)));
        var _ =
                ledgers.open(pack.epoch())
                        .thenAcceptAsync(
                                ledger ->
                                        append(
                                                ledger,
                                                Ledgers.toBatches(
                                                        pack.content(), clock.wallMillis()),
                                                token),
                                loop)
                        .exceptionallyAsync(
                                failure -> {
                                    token.completeExceptionally(failure);
                                    return null;
                                },
                                loop);
        if (pack.epoch() > newestEpoch) {
            newestEpoch = pack.epoch();
            var _ =
                    ledgers.open(
                            newestEpoch + 1); // The first put of that epoch then need not wait.
        }
    }

    private void append(Topic ledger, ByteBuf batches, CompletableFuture<LedgerOffset> token) {
        Partition log = ledger.partition(0);
        if (log == null) {
            token.completeExceptionally(
                    new RefusedException(Reason.NOT_READY, "the ledger is not open"));
            return;
        }
        var placement = new Placement();
        log.append(
                batches,
                -1,
                Partition.Origin.BROKER,
                AckLevel.DURABLE,
                loop,
                refusal -> {
                    if (refusal == null) {
                        token.complete(new LedgerOffset(placement.baseOffset()));
                    } else {
                        token.completeExceptionally(refusal.asException());
                    }
                },
                placement);
        Refusal refusal = placement.refusal();
        if (refusal != null && refusal.reason() == Reason.BUSY) {
            log.onCapacity(loop, () -> append(ledger, batches, token));
        } else if (refusal != null) {
            token.completeExceptionally(refusal.asException());
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes.
    private void ended(int bytes, long startNanos, boolean committed) {
        pendingBytes -= bytes;
        if (committed) {
            progressNanos = clock.nanoTime();
            commits.record(startNanos);
            writtenBytes += bytes;
            written.add(bytes);
        }
    }
}
