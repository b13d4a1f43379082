// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.cluster.replication.UnappliedBatches;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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
    static final int CHUNK_BYTES = 64 << 10;

    /** More than a chunk's batch and record add to it. */
    static final int CHUNK_OVERHEAD_BYTES = 128;

    private static final int MAX_REPORTED_ENDS = 4;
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

    /** Returns the partition of an epoch's ledger, also if only unapplied entries create it. */
    Replicas.@Nullable Key key(long epoch, UnappliedBatches unapplied) {
        BrokerTopic ledger = find(epoch);
        TopicId id = ledger == null ? unapplied.createdTopic(PREFIX + epoch) : ledger.id();
        return id == null ? null : new Replicas.Key(id, 0);
    }

    LongStream epochs() {
        return topics.all().stream()
                .map(BrokerTopic::name)
                .filter(it -> it.startsWith(PREFIX))
                .mapToLong(it -> Long.parseLong(it.substring(PREFIX.length())));
    }

    private @Nullable Partition local(long epoch) {
        BrokerTopic ledger = find(epoch);
        return ledger == null ? null : logs.find(ledger.logId(0));
    }

    /** Returns the size of this node's ledgers. */
    long bytes() {
        return bytesBelow(Long.MAX_VALUE);
    }

    private long bytesBelow(long epoch) {
        return epochs().filter(it -> it < epoch)
                .mapToObj(this::local)
                .filter(Objects::nonNull)
                .mapToLong(Partition::sizeInBytes)
                .sum();
    }

    /**
     * Describes the use of this node's disks. May block.
     *
     * @param packsFrom no stub names a pack of a lower epoch
     */
    GroupReport.Space space(long packsFrom) {
        Map<Long, Long> ends = new TreeMap<>();
        for (long epoch :
                epochs().boxed()
                        .sorted(Comparator.reverseOrder())
                        .limit(MAX_REPORTED_ENDS)
                        .toList()) {
            Partition log = local(epoch);
            if (log != null && log.highWatermark() > 0) {
                ends.put(epoch, log.highWatermark());
            }
        }
        return new GroupReport.Space(
                logs.directories().stream().mapToLong(it -> it.usableBytes()).min().orElse(0),
                bytesBelow(packsFrom),
                ends);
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

    /** Has the leader delete the packs of a ledger below an offset, like {@link #delete}. */
    void deleteBelow(long epoch, long offset) {
        Partition log = local(epoch);
        if (log != null && offset >= log.logEndOffset()) {
            delete(epoch);
        } else if (log != null && offset > log.logStartOffset()) {
            log.advanceStart(
                    offset,
                    Runnable::run,
                    refusal -> {
                        if (refusal != null) {
                            LOG.debug(
                                    "Cannot shorten the ledger of epoch {}: {}",
                                    epoch,
                                    refusal.message());
                        }
                    });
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
    @Nullable Partition log(long epoch) {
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
}
