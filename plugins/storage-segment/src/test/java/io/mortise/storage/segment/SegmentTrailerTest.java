// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.storage.CheckableStorage;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.EngineHarness;
import io.mortise.spi.testing.TestBatches;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.testing.VolatileFileLayer.Operation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;

/** An extent's trailer that the disk refused, and the page cache has. */
@Tag("no-rerun")
class SegmentTrailerTest {
    private static final LogId ID = new LogId(TenantId.DEFAULT, new TopicId(new UUID(3, 1)), 1, 0);
    private static final String PATH = "extents/1-0.extent";
    private static final int MAGIC = 0x4D4F5354;
    private static final int EXTENT_BYTES = 560_600;

    private static LogStorage open(StorageEngine engine) throws IOException {
        return engine.openLog(ID, 1, new LogConfig(Durability.DISK, EXTENT_BYTES, 0));
    }

    private static boolean hasTrailer(VolatileFileLayer files) throws IOException {
        ByteBuffer file = ByteBuffer.wrap(files.bytes(PATH));
        return file.getInt(file.capacity() - 8) == MAGIC;
    }

    /**
     * The process dies, the next one finds the trailer, and then the power fails.
     *
     * @param lastBytes of what follows the extent, in the commit log or in a file
     */
    @ParameterizedTest
    @ValueSource(ints = {300, 70_000})
    void whatWasNeverForcedIsNoDamage(int lastBytes) throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            var files = new VolatileFileLayer(seed);
            EngineHarness harness = EngineBench.shipped(files, "ownRoundBytes", "6000");
            StorageEngine engine = harness.open();
            LogStorage log = open(engine);
            for (int i = 0; i < 9; i++) {
                TestBatches.append(log, 1, 1, i < 8 ? 70_000 : lastBytes, i);
                engine.flush();
                engine.force();
            }
            byte[] all = TestBatches.readAll(log, 0, 1);
            boolean[] refused = {false};
            files.faults(
                    (operation, path) -> {
                        if (operation == Operation.FORCE
                                && path.equals(PATH)
                                && hasTrailer(files)) {
                            refused[0] = true;
                            throw new IOException("injected");
                        }
                    });
            harness.scheduler().runReady();
            assertThat(refused[0]).isTrue();
            harness.kill();
            assertThat(hasTrailer(files)).isTrue();

            assertThat(TestBatches.readAll(open(harness.open()), 0, 1)).isEqualTo(all);
            harness.scheduler().advanceNanos(100_000_000_000L);
            harness.crash();

            engine = harness.open();
            assertThat(TestBatches.readAll(open(engine), 0, 1)).isEqualTo(all);
            assertThat(((CheckableStorage) engine).check()).as("seed %d", seed).isEmpty();
            engine.close();
        }
    }
}
