// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.delivery.MemoryTopics.MemoryTopic;
import io.mortise.kernel.delivery.TransactionWriter;
import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.delivery.append.AppendRound;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionWriter;
import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition.Origin;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

class PartitionMergeTest {
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final MemoryTopic topic = new MemoryTopics(scheduler).add("t", 3);
    private final AppendOrder order = new AppendOrder(clock);
    private final AppendRound round =
            new AppendRound(
                    new LoopTurn(scheduler::execute, UnpooledByteBufAllocator.DEFAULT), order);
    private final List<PartitionWriter> writers =
            IntStream.range(0, 3).mapToObj(i -> new PartitionWriter(round, topic, i)).toList();
    private final PublishSequence client = new PublishSequence();
    private final PartitionMerge merge =
            new PartitionMerge(
                    topic.partitions().stream()
                            .map(it -> new SinkReader(it, true, scheduler, LogPosition.at(0), null))
                            .toList(),
                    order,
                    clock,
                    null);

    private MemoryPartition partition(int index) {
        return topic.partitions().get(index);
    }

    /** Appends a stamped record, as an MQTT client does. */
    private void publish(int partition, String text) {
        writers.get(partition)
                .append(
                        client,
                        clock.wallMillis(),
                        new byte[0],
                        0,
                        -1,
                        Unpooled.copiedBuffer(text, UTF_8),
                        Unpooled.EMPTY_BUFFER,
                        0,
                        AckLevel.DURABLE,
                        null,
                        null);
    }

    /** Appends one batch without a stamp. Each value is its timestamp's distance from now. */
    private void produce(int partition, long... aheadMillis) {
        ByteBuf batch = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(batch);
        for (long ahead : aheadMillis) {
            ByteBuf value = Unpooled.copiedBuffer(String.valueOf(ahead), UTF_8);
            builder.append(clock.wallMillis() + ahead, null, value, Unpooled.EMPTY_BUFFER, 0);
        }
        builder.finish();
        partition(partition)
                .append(batch, -1, Origin.BROKER, AckLevel.DURABLE, Runnable::run, null);
    }

    private List<String> takeAfterSeconds(int seconds) throws Exception {
        scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(seconds));
        var batch = new SinkBatch(Integer.MAX_VALUE);
        boolean more = true;
        while (more) {
            more = merge.take(batch);
        }
        return batch.records().stream().map(it -> new String(it.value(), UTF_8)).toList();
    }

    @Test
    void recordsOfOneMillisecondKeepTheirAppendOrder() throws Exception {
        List<String> texts = IntStream.range(0, 200).mapToObj(String::valueOf).toList();
        for (int i = 0; i < texts.size(); i++) {
            publish(2 - i % 3, texts.get(i));
        }
        assertThat(takeAfterSeconds(1)).isEqualTo(texts);
    }

    @Test
    void laterRecordsWaitForASlowPartitionAndTheWaitIsReported() throws Exception {
        partition(1).forceNanos = TimeUnit.SECONDS.toNanos(60);
        publish(0, "created");
        publish(1, "paid");
        publish(0, "shipped");

        assertThat(takeAfterSeconds(1)).containsExactly("created");
        assertThat(merge.delay()).isEmpty();
        assertThat(takeAfterSeconds(5)).isEmpty();
        assertThat(merge.delay()).startsWith("waiting for t-1");
        assertThat(takeAfterSeconds(60)).containsExactly("paid", "shipped");
        assertThat(merge.delay()).isEmpty();
    }

    @Test
    void laterRecordsWaitForAPartitionThatTakesNoAppends() throws Exception {
        partition(1).full = true;
        publish(1, "paid");
        publish(0, "shipped");
        assertThat(takeAfterSeconds(1)).isEmpty();
    }

    @Test
    void laterRecordsWaitForARecordBehindAnOpenTransaction() throws Exception {
        TransactionWriter.write(partition(1), 7, "k", "transactional");
        publish(0, "created");
        assertThat(takeAfterSeconds(1)).containsExactly("created");

        publish(1, "paid");
        publish(0, "shipped");
        assertThat(takeAfterSeconds(1)).isEmpty();

        TransactionWriter.end(partition(1), 7, true);
        assertThat(takeAfterSeconds(1)).containsExactly("transactional", "paid", "shipped");
    }

    @Test
    void recordsWithoutAStampAreMergedByTheirOwnTimestamps() throws Exception {
        produce(0, -2, 0, 5000);
        produce(1, -1, 4000);
        assertThat(takeAfterSeconds(1)).containsExactly("-2", "-1", "0", "4000", "5000");
    }

    @Test
    void stampedRecordsCannotBypassTheMerge() throws Exception {
        publish(0, "paid");
        scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        var reader = new SinkReader(partition(0), true, scheduler, LogPosition.at(0), null);
        assertThat(reader.takeUnstamped(new SinkBatch(1))).isFalse();
        assertThat(reader.hasNext()).isTrue();
    }

    @Test
    void aTimestampInTheFutureDoesNotHoldBackStampedRecords() throws Exception {
        produce(1, 3_600_000);
        publish(1, "paid");
        publish(0, "shipped");
        assertThat(takeAfterSeconds(1)).containsExactly("3600000", "paid", "shipped");
    }
}
