// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.TestBatches;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.testing.VolatileFileLayer.Operation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Retention, compaction and closing a log flush the round from other threads than the writer's. */
@Tag("no-rerun")
class ConcurrentFlushTest {
    private static final LogConfig DISK = new LogConfig(Durability.DISK, 1 << 20, 0);

    private final VolatileFileLayer files = new VolatileFileLayer();

    private static LogId id(int partition) {
        return new LogId(TenantId.DEFAULT, new TopicId(new UUID(82, 1)), partition, 1);
    }

    @Test
    void anAppendDuringAnotherThreadsFlushIsWritten() throws Exception {
        try (StorageEngine engine = EngineBench.shipped(files).open()) {
            LogStorage trimmed = engine.openLog(id(0), 1, DISK);
            LogStorage written = engine.openLog(id(1), 1, DISK);
            TestBatches.append(written, 1, 1, 100, 0);
            engine.flush();
            TestBatches.append(trimmed, 1, 1, 100, 0);

            var append = new FutureTask<>(() -> TestBatches.append(written, 1, 1, 100, 1));
            var writer = new Thread(append);
            files.faults(
                    (operation, _) -> {
                        if (operation == Operation.WRITE && writer.getState() == Thread.State.NEW) {
                            writer.start();
                            while (writer.isAlive() && writer.getState() != Thread.State.WAITING) {
                                Thread.onSpinWait();
                            }
                        }
                    });
            trimmed.advanceStart(1);
            byte[] expected = TestBatches.bytes(append.get(30, TimeUnit.SECONDS));
            engine.force();

            try (LogSlice slice = written.read(1, 2, 1 << 20)) {
                assertThat(TestBatches.bytes(slice)).isEqualTo(expected);
            }
        }
    }
}
