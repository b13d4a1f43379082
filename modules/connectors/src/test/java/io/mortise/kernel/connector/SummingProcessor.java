// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RecordProcessor;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Emits each number that it receives, with the sum so far if it has a signature. */
final class SummingProcessor implements ConnectorProvider, ProcessorConnector {
    /** Called before each record. */
    volatile Hook beforeRecord = (_, _) -> {};

    volatile Consumer<Output> onFlush = _ -> {};
    volatile Map<String, String> loaded = Map.of();
    volatile List<String> tables = List.of();
    volatile long maxStateBytes = Output.MAX_STATE_BYTES;
    final AtomicInteger processed = new AtomicInteger();

    interface Hook {
        void run(SinkRecord record, Output output) throws Exception;
    }

    static SourceRecord record(String topic, String text) {
        return new SourceRecord(topic, -1, -1, null, text.getBytes(UTF_8), List.of(), null);
    }

    @Override
    public List<Connector> connectors() {
        return List.of(this);
    }

    @Override
    public String name() {
        return "sum";
    }

    @Override
    public String description() {
        return "Adds numbers.";
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.text("to", "the output").orElse("out"),
                Setting.text("signature", "of the state"));
    }

    @Override
    public List<String> outputs(Settings settings) {
        return List.of(settings.text("to"));
    }

    @Override
    public List<String> tables(Settings settings) {
        return tables;
    }

    @Override
    public String tableKey(byte[] recordKey) {
        return ProcessorConnector.super.tableKey(recordKey).strip();
    }

    @Override
    public long maxStateBytes(Settings settings) {
        return maxStateBytes;
    }

    @Override
    public List<String> counters(Settings settings) {
        return List.of("seen");
    }

    @Override
    public String stateSignature(Settings settings) {
        return settings.text("signature");
    }

    @Override
    public boolean acceptsState(Settings settings, Map<String, String> state) {
        return "0".equals(state.get("sum"));
    }

    @Override
    public boolean emitsEveryRecord(Settings settings) {
        return true;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new Task(context);
    }

    private final class Task extends RecordProcessor {
        private final Output output;
        private final Settings settings;
        private long sum;

        Task(TaskContext context) {
            super(context);
            this.output = context.output();
            this.settings = context.settings();
        }

        @Override
        public Map<SinkPartition, Long> start(List<SinkPartition> partitions) {
            loaded = output.state();
            sum = Long.parseLong(loaded.getOrDefault("sum", "0"));
            return Map.of();
        }

        @Override
        protected void process(SinkRecord record) throws Exception {
            beforeRecord.run(record, output);
            String text = new String(record.value(), UTF_8);
            long next = sum + Long.parseLong(text);
            output.emit(
                    record(
                            settings.text("to"),
                            settings.has("signature") ? text + "=" + next : text));
            sum = next;
            processed.incrementAndGet();
        }

        @Override
        public @Nullable Map<SinkPartition, Long> flush() {
            if (settings.has("signature")) {
                output.setState("sum", Long.toString(sum));
            }
            onFlush.accept(output);
            return null;
        }
    }
}
