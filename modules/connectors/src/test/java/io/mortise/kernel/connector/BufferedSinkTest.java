// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.testing.Await;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** A sink that is still writing earlier batches when a record is rejected or a write fails. */
class BufferedSinkTest {
    /** Reports its records as durable only when it is asked to finish. */
    private static final class LateSystem extends MemorySystem {
        @Override
        public SinkTask task(TaskContext context) {
            return new SinkTask() {
                @Override
                public Map<SinkPartition, Long> start(List<SinkPartition> partitions) {
                    return Map.of();
                }

                @Override
                public void put(List<SinkRecord> records, Rejections rejections) {
                    records.forEach(it -> arrived.add(new String(it.value(), UTF_8)));
                }

                @Override
                public Map<SinkPartition, Long> flush() throws Exception {
                    step.at(Moment.FLUSH, context);
                    return Map.of();
                }

                @Override
                public @Nullable Map<SinkPartition, Long> finish() {
                    return null;
                }

                @Override
                public void stop() {}

                @Override
                public void close() {}
            };
        }
    }

    @Test
    void rejectedRecordIsReportedOnceIfItsBufferedBatchIsRetried() throws Exception {
        var system = new LateSystem();
        var flushes = new AtomicInteger();
        system.step =
                (_, _) -> {
                    if (system.arrived.size() == 1 && flushes.incrementAndGet() == 2) {
                        throw new RetriableException("the write failed", null);
                    }
                };
        try (var node = new ConnectorNode()) {
            node.topic("t", 1);
            node.install(system);
            node.append("t", 0, "not JSON", "1");
            node.connector(
                    "c",
                    List.of("t"),
                    Map.of(
                            "errors.tolerance", "all",
                            "transforms", "h",
                            "transforms.h.type", "HoistField$Value",
                            "transforms.h.field", "v"));
            Await.until("the retry", () -> system.arrived.size() == 2);

            assertThat(node.runtime.status("c").rejected()).isEqualTo(1);
        }
    }

    @Test
    void reusedOffsetIsNotTakenForARejectedRecord() {
        var offsets = new RejectedOffsets();
        offsets.add(record(4, 100));
        offsets.add(record(5, 101));
        offsets.removeBefore(5);
        assertThat(offsets.contains(record(5, 101))).isTrue();
        assertThat(offsets.contains(record(6, 101))).isFalse();
        assertThat(offsets.contains(record(5, 200))).isFalse();

        offsets.add(record(4, 200));
        assertThat(offsets.contains(record(5, 200))).isFalse();
        offsets.removeBefore(5);
        assertThat(offsets.isEmpty()).isTrue();
    }

    private static SinkRecord record(long offset, long timestamp) {
        return new SinkRecord("t", "t", 0, offset, timestamp, null, null, List.of());
    }

    @Test
    void earlierBatchOfAnotherPartitionIsNotRepeated() throws Exception {
        var system = new LateSystem();
        try (var node = new ConnectorNode()) {
            node.topic("t", 2);
            node.install(system);
            node.connector(
                    "c",
                    List.of("t"),
                    Map.of(
                            "transforms", "h",
                            "transforms.h.type", "HoistField$Value",
                            "transforms.h.field", "v"));
            node.append("t", 0, "1", "2");
            Await.until("the first batch", () -> system.arrived.size() == 2);
            node.append("t", 1, "3", "not JSON");

            assertThat(node.await("c", State.FAILED).written()).isEqualTo(3);
            assertThat(node.runtime.positions("c")).isEqualTo(Map.of("t-0", "2", "t-1", "1"));
        }
    }
}
