// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The compacted topic that persists group offsets. It is created by the first write. All methods
 * block and must be called by one thread at a time.
 */
final class OffsetLog {
    static final String TOPIC = "__mortise_rocketmq_offsets";

    private static final int READ_BYTES = 1 << 20;
    private static final long WAIT_SECONDS = 30;

    private final Topics topics;
    private final Records records;
    private final Clock clock;
    private final Executor aside;

    OffsetLog(ProtocolContext context, Records records) {
        this.topics = context.broker().topics();
        this.records = records;
        this.clock = context.clock();
        this.aside = context.scheduler()::execute;
    }

    /** Receives the records of the log, oldest first. */
    interface Entries {
        /**
         * @param offset the group's offset, or -1 if it was deleted
         * @param beforeLoss true if later records may have been lost in a restore or a recovery
         */
        void accept(String key, long offset, boolean beforeLoss);
    }

    void replay(int lostEpoch, Entries each) throws InterruptedException {
        Topic topic = topics.find(TenantId.DEFAULT, TOPIC);
        if (topic == null) {
            return;
        }
        await(topic.opened());
        Partition partition = Catalog.partition(topic, 0);
        BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
        try (Records.Reader reader = records.reader(partition, loop::add)) {
            for (long offset = partition.logStartOffset(); offset < partition.highWatermark(); ) {
                var read = new Replay(each, partition.endOffsetOf(lostEpoch).endOffset());
                reader.read(offset, READ_BYTES, read);
                while (!read.next.isDone()) {
                    loop.take().run();
                }
                long next = await(read.next);
                if (next == offset) {
                    return;
                }
                offset = next;
            }
        }
    }

    private static final class Replay implements Records.Visitor {
        private final Entries each;
        private final long lossOffset;
        private final CompletableFuture<Long> next = new CompletableFuture<>();

        Replay(Entries each, long lossOffset) {
            this.lossOffset = lossOffset;
            this.each = each;
        }

        @Override
        public boolean visit(StoredMessage message) {
            ByteBuf value = message.payload();
            each.accept(
                    message.address().toString().substring(TOPIC.length() + 1),
                    value.isReadable() ? value.getLong(value.readerIndex()) : -1,
                    message.offset() < lossOffset);
            return true;
        }

        @Override
        public void ended(long nextOffset, @Nullable Refusal refusal) {
            if (refusal == null) {
                next.complete(nextOffset);
            } else {
                next.completeExceptionally(refusal.asException());
            }
        }
    }

    /** Writes the offsets and blocks until they are durable. A value of -1 deletes an offset. */
    void write(Map<String, Long> offsets) throws InterruptedException {
        ByteBuf batch = Unpooled.buffer();
        Records.Builder builder = records.builder();
        builder.begin(batch);
        offsets.forEach(
                (key, offset) ->
                        builder.add(
                                clock.wallMillis(),
                                key.getBytes(UTF_8),
                                offset < 0
                                        ? null
                                        : ByteBuffer.allocate(Long.BYTES).putLong(offset).array(),
                                List.of()));
        builder.finish();
        var durable = new CompletableFuture<@Nullable Refusal>();
        Refusal refusal =
                Catalog.partition(topic(), 0)
                        .append(
                                batch,
                                -1,
                                Partition.Origin.BROKER,
                                AckLevel.DURABLE,
                                aside,
                                durable::complete)
                        .refusal();
        if (refusal == null) {
            refusal = await(durable);
        }
        if (refusal != null) {
            throw refusal.asException();
        }
    }

    private Topic topic() throws InterruptedException {
        Topic topic = topics.find(TenantId.DEFAULT, TOPIC);
        if (topic == null) {
            Map<String, String> configs =
                    Map.of(
                            "cleanup.policy",
                            "compact",
                            "retention.ms",
                            "-1",
                            "retention.bytes",
                            "-1",
                            "segment.bytes",
                            Integer.toString(4 << 20));
            topic =
                    await(
                            topics.create(
                                    new Topics.TopicSpec(
                                            TenantId.DEFAULT, TOPIC, 1, configs, true)));
        }
        await(topic.opened());
        return topic;
    }

    private static <T> T await(CompletionStage<T> stage) throws InterruptedException {
        try {
            return stage.toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw Refusals.of(failed.getCause()).asException();
        } catch (TimeoutException late) {
            throw new RefusedException(
                    Reason.STORAGE_UNAVAILABLE,
                    TOPIC + " did not respond within " + WAIT_SECONDS + " s");
        }
    }
}
