// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RecordProcessor;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The guide's example passes the kit, and versions of it with typical defects fail. */
class ProcessorKitTest extends ProcessorConnectorTck {
    private Function<TaskContext, SinkTask> tasks = CountTask::new;

    private static class CountTask extends RecordProcessor {
        private final Output output;
        private final String topic;
        long count;

        CountTask(TaskContext context) {
            super(context);
            output = context.output();
            topic = context.settings().text("output.topic");
        }

        @Override
        public Map<SinkPartition, Long> start(List<SinkPartition> partitions) {
            count = Long.parseLong(output.state().getOrDefault("count", "0"));
            return Map.of();
        }

        @Override
        protected void process(SinkRecord record) {
            if (record.value() == null || record.value().length == 0) {
                throw new IllegalArgumentException("the value is empty");
            }
            String next = Long.toString(count + 1);
            output.emit(
                    new SourceRecord(topic, -1, -1, null, next.getBytes(UTF_8), List.of(), null));
            output.setState("count", next);
            count++;
        }
    }

    @Override
    protected ProcessorConnector connector() {
        return new ProcessorConnector() {
            @Override
            public String name() {
                return "count";
            }

            @Override
            public String description() {
                return "Counts records.";
            }

            @Override
            public List<Setting> settings() {
                return List.of(Setting.text("output.topic", "The topic for the counts.").need());
            }

            @Override
            public List<String> outputs(Settings settings) {
                return List.of(settings.text("output.topic"));
            }

            @Override
            public List<String> tables(Settings settings) {
                return List.of("devices");
            }

            @Override
            public long maxStateBytes(Settings settings) {
                return 100;
            }

            @Override
            public String stateSignature(Settings settings) {
                return "count 1";
            }

            @Override
            public SinkTask task(TaskContext context) {
                return tasks.apply(context);
            }
        };
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("output.topic", "counts");
    }

    @Override
    protected byte[] unfit() {
        return new byte[0];
    }

    @Test
    void harnessServesDeclaredTables() throws Exception {
        try (var harness = new ProcessorHarness(connector(), "c", settings(), "in")) {
            Output output = harness.output();
            harness.putRow("devices", "a", "1");
            assertThat(output.lookup("devices", "a"))
                    .isSameAs(output.lookup("devices", "a"))
                    .asString(UTF_8)
                    .isEqualTo("1");
            harness.deleteRow("devices", "a");
            assertThat(output.lookup("devices", "a")).isNull();
            assertThatThrownBy(() -> output.lookup("other", "a")).hasMessageContaining("tables()");
        }
    }

    @Test
    void harnessAppliesTheConnectorsStateLimit() throws Exception {
        try (var harness = new ProcessorHarness(connector(), "c", settings(), "in")) {
            harness.start();
            harness.output().setState("k", "x".repeat(100));
            assertThatThrownBy(() -> harness.commit(true))
                    .hasMessageContaining("size of the state");
        }
    }

    @Test
    void defaultTableKeyIsLossless() {
        ProcessorConnector connector = connector();
        assertThat(connector.tableKey("Köln 🌡".getBytes(UTF_8))).isEqualTo("Köln 🌡");
        Set<String> keys = new HashSet<>();
        for (int i = 0; i < 1 << 16; i++) {
            keys.add(connector.tableKey(new byte[] {(byte) (i >> 8), (byte) i}));
            keys.add(connector.tableKey(new byte[] {(byte) 0xED, (byte) (i >> 8), (byte) i}));
        }
        assertThat(keys).hasSize(2 << 16);
    }

    @Test
    void findsATaskThatDoesNotLoadItsState() {
        tasks =
                context ->
                        new CountTask(context) {
                            @Override
                            public Map<SinkPartition, Long> start(List<SinkPartition> partitions) {
                                return Map.of();
                            }
                        };
        assertThatThrownBy(this::resumesFromItsStateAfterACrash)
                .hasMessageContaining("undisturbed");
        assertThatThrownBy(this::discardsUncommittedWorkAtARetry)
                .hasMessageContaining("undisturbed");
    }

    @Test
    void findsAnEffectOfARejectedRecord() {
        tasks =
                context ->
                        new CountTask(context) {
                            @Override
                            protected void process(SinkRecord record) {
                                count++;
                                context.output().setState("count", Long.toString(count));
                                super.process(record);
                            }
                        };
        assertThatThrownBy(this::stopsExactlyAtARejectedRecord).hasMessageContaining("undisturbed");
        assertThatThrownBy(this::toleratedRecordHasNoEffect).hasMessageContaining("undisturbed");
    }
}
