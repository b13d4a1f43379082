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
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.connector.Journal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A named journal of a connector. All journals of a connector share one internal topic with one
 * partition, in which the journal's name is the record key. Entries are kept until the connector is
 * removed. Only the active node has it. Thread-safe; methods block.
 */
public final class ConnectorJournal implements Journal {
    private static final String PREFIX = "__mortise_journal_";
    private static final int READ_BYTES = 1 << 20;

    private final String name;
    private final byte[] key;
    private final Partition partition;
    private final TaskGroup group;

    private ConnectorJournal(String name, Partition partition, TaskGroup group) {
        this.name = name;
        this.key = name.getBytes(UTF_8);
        this.partition = partition;
        this.group = group;
    }

    /**
     * Opens a journal, and creates the topic if this is the connector's first.
     *
     * @throws RefusedException if the journal cannot be opened at present
     */
    public static ConnectorJournal open(TaskGroup group, String name) {
        Topics topics = group.services().topics();
        TenantId tenant = group.definition().tenant();
        String topicName = PREFIX + group.definition().name();
        Topic found = topics.find(tenant, topicName);
        Topic topic =
                found != null
                        ? found
                        : TaskGroup.unchecked(
                                () ->
                                        group.backend()
                                                .createTopic(
                                                        spec(tenant, topicName),
                                                        TaskBackend.Creation.EXPLICIT));
        TaskGroup.unchecked(() -> TaskGroup.await(topic.opened()));
        Partition partition = topic.partition(0);
        if (partition == null) {
            throw new RefusedException(Reason.NOT_READY, topicName + " is not open (yet)");
        }
        return new ConnectorJournal(name, partition, group);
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

    @Override
    public void append(byte[] entry) {
        ByteBuf batch = Unpooled.buffer(entry.length + 128);
        var builder = new BatchBuilder();
        builder.begin(batch);
        builder.append(
                group.plugin().clock().wallMillis(),
                key,
                0,
                key.length,
                Unpooled.wrappedBuffer(entry),
                Unpooled.EMPTY_BUFFER,
                0);
        builder.finish();
        try (TaskBackend.Appends appends = group.backend().append(false)) {
            var _ =
                    TaskGroup.unchecked(
                            () -> {
                                appends.add(partition, batch, List.of());
                                return appends.finish(Map.of());
                            });
        }
    }

    @Override
    public void read(Consumer<byte[]> each) {
        long next = 0;
        while (next >= 0) {
            next = readPage(next, each);
        }
    }

    /** Reads about 1 MB of entries, and returns the next offset, or -1 at the end. */
    public long readPage(long offset, Consumer<byte[]> each) {
        if (offset >= partition.highWatermark()) {
            return -1;
        }
        var cursor =
                new BlockingCursor(
                        partition, group.services().scheduler(), offset, READ_BYTES, this::lost);
        try (FetchedBatches read = cursor.read()) {
            for (FetchedBatches.Part part : read.parts()) {
                show(((FetchedBatches.Memory) part).bytes(), each);
            }
            return read.nextOffset();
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
