// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.journal.JournalFrames.ReadPack;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * The packs on a journal node. A ledger is a topic with one partition for the packs of one epoch. A
 * pack is a run of batches with one chunk each, and its token is the offset of the first.
 * Thread-safe.
 */
final class Ledgers {
    private static final Logger LOG = LoggerFactory.getLogger(Ledgers.class);
    private static final int CHUNK_BYTES = 64 << 10;

    /** More than a chunk's batch and record add to it. */
    private static final int CHUNK_OVERHEAD_BYTES = 128;

    private static final String PREFIX = "ledger-";
    private static final Map<String, String> CONFIGS =
            Map.of("durability", "DISK", "retention.ms", "-1", "retention.bytes", "-1");

    private final BrokerTopics topics;
    private final LogHost logs;
    private final Replicas replicas;
    private final Map<Long, CompletableFuture<Topic>> creating = new ConcurrentHashMap<>();

    Ledgers(BrokerTopics topics, LogHost logs, Replicas replicas) {
        this.topics = topics;
        this.logs = logs;
        this.replicas = replicas;
    }

    private @Nullable BrokerTopic find(long epoch) {
        return topics.find(TenantId.DEFAULT, PREFIX + epoch);
    }

    LongStream epochs() {
        return topics.all().stream()
                .map(BrokerTopic::name)
                .filter(it -> it.startsWith(PREFIX))
                .mapToLong(it -> Long.parseLong(it.substring(PREFIX.length())));
    }

    /** Returns the size of this node's ledgers. */
    long bytes() {
        return topics.all().stream()
                .map(it -> logs.find(it.logId(0)))
                .filter(Objects::nonNull)
                .mapToLong(Partition::sizeInBytes)
                .sum();
    }

    /** Returns the open ledger of an epoch on the leader, after creating it if necessary. */
    CompletableFuture<? extends Topic> open(long epoch) {
        BrokerTopic ledger = find(epoch);
        if (ledger != null) {
            return ledger.opened().thenApply(_ -> ledger);
        }
        CompletableFuture<Topic> created =
                creating.computeIfAbsent(
                        epoch,
                        _ ->
                                topics.create(
                                                new Topics.TopicSpec(
                                                        TenantId.DEFAULT,
                                                        PREFIX + epoch,
                                                        1,
                                                        CONFIGS,
                                                        false))
                                        .toCompletableFuture());
        return created.whenComplete((_, _) -> creating.remove(epoch, created));
    }

    /** Has the leader delete a ledger. The next orders repeat a deletion that fails. */
    void delete(long epoch) {
        BrokerTopic ledger = find(epoch);
        if (ledger != null) {
            topics.delete(ledger.id())
                    .thenRun(() -> LOG.debug("Deleted the ledger of epoch {}", epoch));
        }
    }

    /** Returns the batches of a pack. */
    static ByteBuf toBatches(ByteBuf content, long nowMillis) {
        int bytes = content.readableBytes();
        ByteBuf batches =
                Unpooled.buffer(bytes + CHUNK_OVERHEAD_BYTES * Math.ceilDiv(bytes, CHUNK_BYTES));
        var builder = new BatchBuilder();
        for (int at = 0; at < bytes; at += CHUNK_BYTES) {
            builder.begin(batches);
            builder.append(
                    nowMillis,
                    null,
                    content.slice(content.readerIndex() + at, Math.min(CHUNK_BYTES, bytes - at)),
                    Unpooled.EMPTY_BUFFER,
                    0);
            builder.finish();
        }
        return batches;
    }

    /** Returns this node's log of an epoch, or null if it has none. */
    private @Nullable Partition log(long epoch) {
        BrokerTopic ledger = find(epoch);
        if (ledger == null) {
            return null;
        }
        Replica replica = replicas.find(Replicas.Key.of(ledger.logId(0)));
        String unavailable = replica == null ? "the ledger is being opened" : replica.unavailable();
        if (unavailable != null) {
            throw new RefusedException(Reason.STORAGE_UNAVAILABLE, unavailable);
        }
        return logs.find(ledger.logId(0));
    }

    /**
     * Returns a range of a pack, or null if this node has not all its chunks. The result is shorter
     * if the offsets belong to other packs, as after a return to a snapshot. Blocks.
     */
    @Nullable ByteBuf read(ReadPack range) throws IOException {
        long offset = range.token() + range.position() / CHUNK_BYTES;
        long end =
                range.token() + Math.ceilDiv((long) range.position() + range.length(), CHUNK_BYTES);
        Partition log = log(range.epoch());
        if (log == null || log.highWatermark() < end) {
            return null;
        }
        ByteBuf result = Unpooled.buffer(range.length(), range.length());
        int skipped = range.position() % CHUNK_BYTES;
        var cursor = new RecordCursor();
        while (offset < end) {
            // A small pack must not cost a read of the packs that follow it.
            int maxBytes =
                    end - offset == 1
                            ? 1
                            : Math.toIntExact(
                                    (end - offset) * (CHUNK_BYTES + CHUNK_OVERHEAD_BYTES));
            try (FetchedBatches found = fetch(log, offset, maxBytes)) {
                for (FetchedBatches.Part part : found.parts()) {
                    ByteBuf batches = Unpooled.wrappedBuffer(SliceBytes.of(part));
                    for (int at = 0;
                            at < batches.writerIndex() && offset < end;
                            at += BatchFormat.sizeBytes(batches, at)) {
                        cursor.reset(batches, at);
                        if (!cursor.next() || cursor.offset() != offset++) {
                            throw new RefusedException(Reason.CORRUPT, log + " lacks a chunk");
                        }
                        int length =
                                Math.clamp(
                                        cursor.valueLength() - skipped, 0, result.writableBytes());
                        result.writeBytes(
                                batches,
                                cursor.valueIndex() + Math.min(skipped, cursor.valueLength()),
                                length);
                        skipped = 0;
                    }
                }
            }
        }
        return result;
    }

    private static FetchedBatches fetch(Partition log, long offset, int maxBytes) {
        var result = new CompletableFuture<FetchedBatches>();
        log.read(
                offset,
                maxBytes,
                Partition.Visibility.COMMITTED,
                Runnable::run,
                (batches, refusal) -> {
                    if (batches == null) {
                        result.completeExceptionally(requireNonNull(refusal).asException());
                    } else if (batches.sizeInBytes() == 0) {
                        batches.close();
                        result.completeExceptionally(
                                new RefusedException(Reason.BUSY, log + " is being closed"));
                    } else {
                        result.complete(batches);
                    }
                });
        return Stages.join(result);
    }
}
