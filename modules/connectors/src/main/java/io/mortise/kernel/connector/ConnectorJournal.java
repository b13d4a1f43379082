// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.read.BlockingCursor;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.connector.Journal;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A named journal of a connector. All journals of a connector share one internal topic with one
 * partition, in which the journal's name is the record key. Entries are kept until the connector is
 * removed. Thread-safe; methods block.
 */
final class ConnectorJournal implements Journal {
    private static final String PREFIX = "__mortise_journal_";
    private static final int READ_BYTES = 1 << 20;

    private final String name;
    private final byte[] key;
    private final Partition partition;
    private final Scheduler scheduler;
    private final Clock clock;

    private ConnectorJournal(String name, Partition partition, Scheduler scheduler, Clock clock) {
        this.name = name;
        this.key = name.getBytes(UTF_8);
        this.partition = partition;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /**
     * Opens a journal, and creates the topic if this is the connector's first.
     *
     * @throws RefusedException if the journal cannot be opened at present
     */
    static ConnectorJournal open(TaskGroup group, String name) {
        if (!name.matches("[a-z0-9-]+")) {
            throw new IllegalArgumentException("invalid journal name: " + name);
        }
        Topics topics = group.services().topics();
        TenantId tenant = group.definition().tenant();
        String topicName = PREFIX + group.definition().name();
        Topic topic = topics.find(tenant, topicName);
        if (topic == null) {
            topic = await(topics.create(spec(tenant, topicName)));
        }
        await(topic.opened());
        Partition partition = topic.partition(0);
        if (partition == null) {
            throw new RefusedException(Reason.NOT_READY, topicName + " is not open (yet)");
        }
        return new ConnectorJournal(
                name, partition, group.services().scheduler(), group.plugin().clock());
    }

    private static TopicSpec spec(TenantId tenant, String name) {
        Map<String, String> forever =
                Map.of(
                        "durability", "DISK",
                        "cleanup.policy", "delete",
                        "retention.ms", "-1",
                        "retention.bytes", "-1");
        return new TopicSpec(tenant, name, 1, forever, true);
    }

    /** Deletes all journals of a connector. */
    static CompletionStage<Void> delete(Topics topics, TenantId tenant, String connector) {
        Topic topic = topics.find(tenant, PREFIX + connector);
        return topic == null
                ? CompletableFuture.completedFuture(null)
                : topics.delete(topic.id()).exceptionally(ConnectorJournal::unlessGone);
    }

    private static @Nullable Void unlessGone(Throwable failed) {
        if (Stages.isRefusal(failed, Reason.UNKNOWN_TOPIC)) {
            return null;
        }
        throw new CompletionException(Stages.cause(failed));
    }

    private static <T extends @Nullable Object> T await(CompletionStage<T> stage) {
        try {
            return TaskGroup.await(stage);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Reason.SHUTTING_DOWN, "interrupted");
        }
    }

    @Override
    public void append(byte[] entry) {
        ByteBuf batch = Unpooled.buffer(entry.length + 128);
        var builder = new BatchBuilder();
        builder.begin(batch);
        builder.append(
                clock.wallMillis(),
                key,
                0,
                key.length,
                Unpooled.wrappedBuffer(entry),
                Unpooled.EMPTY_BUFFER,
                0);
        builder.finish();
        var durable = new CompletableFuture<@Nullable Refusal>();
        Refusal refusal = place(batch, durable);
        while (refusal != null && refusal.reason() == Reason.BUSY) {
            var room = new CompletableFuture<Void>();
            partition.onCapacity(Runnable::run, () -> room.complete(null));
            await(room);
            refusal = place(batch, durable);
        }
        if (refusal == null) {
            refusal = await(durable);
        }
        if (refusal != null) {
            throw refusal.asException();
        }
    }

    private @Nullable Refusal place(ByteBuf batch, CompletableFuture<@Nullable Refusal> durable) {
        return partition
                .append(
                        batch,
                        -1,
                        Partition.Origin.BROKER,
                        AckLevel.DURABLE,
                        Runnable::run,
                        durable::complete)
                .refusal();
    }

    @Override
    public void read(Consumer<byte[]> each) {
        long end = partition.highWatermark();
        var cursor = new BlockingCursor(partition, scheduler, 0, READ_BYTES, this::lost);
        while (cursor.position() < end) {
            try (FetchedBatches read = cursor.read()) {
                for (FetchedBatches.Part part : read.parts()) {
                    show(((FetchedBatches.Memory) part).bytes(), each);
                }
                cursor.moveTo(read.nextOffset());
            }
        }
    }

    private void lost(long from, long to) {
        throw new RefusedException(
                Reason.CORRUPT,
                "journal %s: entries %d to %d of %s are damaged"
                        .formatted(name, from, to - 1, partition.logId()));
    }

    private void show(ByteBuf batches, Consumer<byte[]> each) {
        var records = new RecordCursor();
        for (int at = batches.readerIndex();
                at < batches.writerIndex();
                at += BatchFormat.sizeBytes(batches, at)) {
            records.reset(batches, at);
            while (records.next()) {
                ByteBuf of = Unpooled.wrappedBuffer(key);
                if (records.keyLength() == key.length
                        && ByteBufUtil.equals(of, 0, batches, records.keyIndex(), key.length)) {
                    each.accept(
                            ByteBufUtil.getBytes(
                                    batches, records.valueIndex(), records.valueLength(), true));
                }
            }
        }
    }
}
