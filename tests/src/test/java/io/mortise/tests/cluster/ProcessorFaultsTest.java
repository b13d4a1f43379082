// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.ProcessorFaults.INPUT;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Processors emit each record once and in order, across kills and failovers. */
@Tag("deep")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("no-rerun")
class ProcessorFaultsTest {
    private static final int KEYS = 10;

    @TempDir private Path directory;

    @ParameterizedTest
    @EnumSource
    void chainOfProcessorsEmitsEachRecordOnce(ProcessorFaults.Plan plan) throws Exception {
        try (var faults = new ProcessorFaults(directory, plan)) {
            faults.start();
            faults.processor("first", "connector-copy", INPUT, "tasks.max=2");
            faults.processor("second", "connector-copy", "first");
            int count =
                    faults.run(
                            it ->
                                    new ProducerRecord<>(
                                            INPUT,
                                            Integer.toString(it % KEYS),
                                            Integer.toString(it)));

            for (String topic : List.of("first", "second")) {
                int[] next = IntStream.range(0, KEYS).toArray();
                var records = faults.committed(topic, count);
                for (var record : records) {
                    int key = Integer.parseInt(record.key());
                    assertThat(record.value())
                            .as("next value of key %d in %s", key, topic)
                            .isEqualTo(Integer.toString(next[key]));
                    next[key] += KEYS;
                }
                assertThat(records.size()).isEqualTo(count);
            }
        }
    }
}
