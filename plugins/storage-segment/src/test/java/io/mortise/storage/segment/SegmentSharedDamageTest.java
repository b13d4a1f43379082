// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.EngineHarness;
import io.mortise.spi.testing.TestBatches;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;

/** Damage in the commit log where the frames of two logs meet. */
@Tag("no-rerun")
class SegmentSharedDamageTest {
    private static final String FILE = "commit/0000000001.commit";

    private final VolatileFileLayer files = new VolatileFileLayer();
    private final EngineHarness harness = EngineBench.shipped(files);

    private static LogStorage open(StorageEngine engine, int number) throws IOException {
        var id = new LogId(TenantId.DEFAULT, new TopicId(new UUID(7, number)), number, 0);
        return engine.openLog(id, 1, LogConfig.of(Durability.DISK));
    }

    private static ByteBuffer append(StorageEngine engine, LogStorage log, int records)
            throws IOException {
        ByteBuffer batch = TestBatches.append(log, 1, records, 300, log.hashCode());
        engine.flush();
        engine.force();
        return batch;
    }

    /** Damages the header of the frame that begins with a batch. */
    private void damageFrameOf(ByteBuffer batch) throws IOException {
        byte[] file = files.bytes(FILE);
        for (int at = 64; at + batch.capacity() <= file.length; at++) {
            if (batch.equals(ByteBuffer.wrap(file, at, batch.capacity()))) {
                files.flipBit(FILE, at - 48 + 20, 1);
                return;
            }
        }
        throw new AssertionError("the batch is not there");
    }

    /**
     * Whose the bytes were nobody knows, but the other log's batch is whole and its offset fits.
     */
    @Test
    void noLogServesABatchOfTheOther() throws IOException {
        StorageEngine engine = harness.open();
        LogStorage one = open(engine, 1);
        LogStorage other = open(engine, 2);
        ByteBuffer first = append(engine, one, 1);
        append(engine, other, 2);
        ByteBuffer lost = append(engine, one, 3); // offsets 1 to 3
        ByteBuffer fits = append(engine, other, 1); // offset 2
        ByteBuffer last = append(engine, one, 1);
        append(engine, other, 1);
        harness.kill();
        damageFrameOf(lost);
        damageFrameOf(fits);
        for (int start = 0; start < 2; start++) {
            engine = harness.open();
            LogStorage log = open(engine, 1);
            assertThat(log.endOffset()).isEqualTo(5);
            for (long offset = 1; offset < 4; offset++) {
                long refused = offset;
                assertThatThrownBy(() -> log.read(refused, Long.MAX_VALUE, 1).close())
                        .as("offset %d", offset)
                        .isInstanceOf(CorruptLogException.class);
            }
            assertServes(log, 0, first);
            assertServes(log, 4, last);
            harness.kill();
        }
    }

    private static void assertServes(LogStorage log, long offset, ByteBuffer batch)
            throws IOException {
        try (LogSlice slice = log.read(offset, Long.MAX_VALUE, 1)) {
            assertThat(TestBatches.bytes(slice)).isEqualTo(TestBatches.bytes(batch));
        }
    }
}
