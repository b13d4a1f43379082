// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition.Origin;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** What a connector is handed of a log that is not whole. */
class SinkReaderTest {
    private static final int GZIP = 1;

    private final Scheduler atOnce = new AtOnce();
    private final MemoryPartition log =
            new MemoryTopics(atOnce).add("t", 1).partitions().getFirst();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadOfHighlyCompressedBatchesIsLimitedInMemory(boolean byOffset) throws Exception {
        for (int i = 0; i < 30; i++) {
            append("x".repeat(1 << 20));
        }
        var reader = new SinkReader(log, byOffset, atOnce, LogPosition.at(0), null);
        List<Long> offsets = new ArrayList<>();

        while (reader.needsRead()) {
            reader.read();
            assertThat(reader.waitingBytes()).isLessThan(10 << 20);
            while (reader.hasNext()) {
                offsets.add(reader.next().record().offset());
            }
        }

        assertThat(offsets).isEqualTo(LongStream.range(0, 30).boxed().toList());
    }

    private void append(String value) {
        ByteBuf batch = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(batch);
        ByteBuf payload = Unpooled.copiedBuffer(value, UTF_8);
        builder.append(1, null, payload, Unpooled.EMPTY_BUFFER, 0);
        builder.finishCompressed(GZIP);
        log.append(batch, -1, Origin.BROKER, AckLevel.DURABLE, Runnable::run, null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void staysBeforeAGapThatItsCheckRefuses(boolean byOffset) throws Exception {
        append("0");
        var reader = new SinkReader(log, byOffset, atOnce, LogPosition.at(0), null);
        reader.checkGaps(
                gap -> {
                    throw new InputGapException(
                            InputGap.ofOffsets(
                                    "c",
                                    "t-0",
                                    gap.from(),
                                    gap.to(),
                                    gap.damaged() ? "are damaged" : "are deleted",
                                    "" + gap.to()));
                });
        var batch = new SinkBatch(Integer.MAX_VALUE);
        reader.take(batch);
        List.of("1", "2", "3").forEach(this::append);
        log.damage(1, 3);

        assertThatThrownBy(() -> reader.take(batch))
                .hasMessageContainingAll("offsets 1 to 2 of t-0 are damaged", "--set t-0=3");

        assertThat(reader.take(batch)).isFalse();
        assertThat(batch.records()).hasSize(1);
        reader.allSafe();
        assertThat(reader.position()).isEqualTo(LogPosition.at(1));
    }

    @Test
    void goesOnBehindWhatIsDamagedOrGone() {
        for (int i = 0; i < 6; i++) {
            append("" + i);
        }
        SinkReading reading = new SinkReading(log, atOnce);
        log.advanceStart(1, Runnable::run, refusal -> {});
        log.damage(2, 4);
        assertThat(reading.values()).containsExactly("1", "4", "5");
    }

    /** One thread, which a reader that waits for it would block. */
    private static final class AtOnce implements Scheduler {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Registration schedule(Runnable task, long delayNanos) {
            task.run();
            return () -> {};
        }

        @Override
        public Registration repeat(Runnable task, long delayNanos) {
            throw new UnsupportedOperationException();
        }
    }
}
