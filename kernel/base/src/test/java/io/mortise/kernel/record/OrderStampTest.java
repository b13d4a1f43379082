// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.concurrent.TimeUnit;

class OrderStampTest {
    private static final long NOW = 1_800_000_000_000L;

    private static ByteBuf batch(long stamp) {
        return batch(stamp, (int) (stamp & OrderStamp.RANK_MASK));
    }

    private static ByteBuf batch(long stamp, int rank) {
        ByteBuf batch = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(batch);
        builder.rank(rank);
        builder.append(NOW, null, null, Unpooled.EMPTY_BUFFER, 0);
        if (stamp == OrderStamp.NONE) {
            builder.finish();
        } else {
            builder.finishStamped(stamp);
        }
        return batch;
    }

    private static RecordCursor firstRecord(ByteBuf batch) {
        var cursor = new RecordCursor();
        cursor.reset(batch, 0);
        assertThat(cursor.next()).isTrue();
        return cursor;
    }

    @ParameterizedTest
    @ValueSource(ints = {-10, 0, 370})
    void aStampTakesNoBytesAndSurvivesCompaction(int daysFromTimestamp) {
        long stamp =
                OrderStamp.next(
                                OrderStamp.ofMillis(
                                        NOW + TimeUnit.DAYS.toMillis(daysFromTimestamp)),
                                0)
                        + 62;
        ByteBuf batch = batch(stamp);
        assertThat(batch.readableBytes()).isEqualTo(batch(OrderStamp.NONE).readableBytes());
        assertThat(firstRecord(batch).orderStamp()).isEqualTo(stamp);

        var rewriter = new BatchRewriter();
        rewriter.begin(batch, 0, NOW + 1_000);
        rewriter.keep(firstRecord(batch));
        assertThat(firstRecord(Unpooled.wrappedBuffer(rewriter.finish())).orderStamp())
                .isEqualTo(stamp);
    }

    @ParameterizedTest
    @ValueSource(ints = {63, 127, 128, OrderStamp.MAX_RANK})
    void aHighRankTakesSevenBytes(int rank) {
        long round = OrderStamp.ofMillis(NOW);
        ByteBuf batch = batch(round, rank);
        assertThat(firstRecord(batch).orderStamp()).isEqualTo(round + rank);
        assertThat(batch.readableBytes() - batch(round).readableBytes()).isEqualTo(7);
    }

    @Test
    void noRankSetsTheBitThatLibrdkafkaReadsAsLogAppendTime() {
        long round = OrderStamp.ofMillis(NOW);
        for (int rank = 0; rank < 300; rank++) {
            RecordCursor record = firstRecord(batch(round, rank));

            assertThat(record.attributes() & 0x88).isZero();
            assertThat(record.orderStamp()).isEqualTo(round + rank);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8, 63, 119, 126, 127, 300})
    void ranksOfVersion050KeepTheirValue(int rank) {
        long round = OrderStamp.ofMillis(NOW);
        ByteBuf batch = batch(round, rank < 127 ? 0 : rank);
        batch.setShort(BatchFormat.ATTRIBUTES, BatchFormat.BROKER_BUILT);
        batch.setByte(BatchFormat.HEADER_BYTES + 1, Math.min(rank, 127));

        assertThat(firstRecord(batch).orderStamp()).isEqualTo(round + rank);
    }

    @Test
    void batchesOfEarlierReleasesHaveNoStamp() {
        assertThat(firstRecord(batch(OrderStamp.NONE)).orderStamp()).isEqualTo(OrderStamp.NONE);
    }

    @Test
    void stampsRiseWhenTheClockGoesBack() {
        long first = OrderStamp.next(OrderStamp.NONE, NOW);
        assertThat(OrderStamp.next(first, NOW - 5_000)).isGreaterThan(first + OrderStamp.RANK_MASK);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500, 260_000, 270_000})
    void aStampBesideAProducerChangesNeitherTimestampNorHeaders(int aheadMillis) {
        long round = OrderStamp.next(OrderStamp.ofMillis(NOW + aheadMillis), 0);
        ByteBuf batch = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(batch);
        boolean fits = aheadMillis < 270_000;
        assertThat(builder.stampWithProducer(round, NOW)).isEqualTo(fits);
        builder.rank(62);
        builder.append(NOW, null, null, Unpooled.EMPTY_BUFFER, 0);
        builder.finish(7, (short) 0, 0);

        RecordCursor record = firstRecord(batch);
        assertThat(record.orderStamp()).isEqualTo(fits ? round + 62 : OrderStamp.NONE);
        assertThat(record.timestampMillis()).isEqualTo(NOW);
        assertThat(record.headerCount()).isZero();

        var rewriter = new BatchRewriter();
        rewriter.begin(batch, 0, NOW + 1_000);
        rewriter.keep(record);
        assertThat(firstRecord(Unpooled.wrappedBuffer(rewriter.finish())).orderStamp())
                .isEqualTo(OrderStamp.NONE);
    }
}
