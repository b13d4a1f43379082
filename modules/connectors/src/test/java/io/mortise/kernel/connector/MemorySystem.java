// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Another system in memory, with the plugin that carries records there. */
class MemorySystem implements ConnectorProvider, SinkConnector {
    /** Texts that came, in their order. */
    final List<String> arrived = new CopyOnWriteArrayList<>();

    /** How many came at once. */
    final List<Integer> puts = new CopyOnWriteArrayList<>();

    /** Partitions by the index of the task that carries them now. */
    final Map<Integer, List<SinkTask.SinkPartition>> shares = new ConcurrentHashMap<>();

    final List<Long> epochs = new CopyOnWriteArrayList<>();

    /** Positions that it keeps with the data. */
    final Map<SinkTask.SinkPartition, Long> positions = new ConcurrentHashMap<>();

    /** Whether it does. */
    boolean keepsPositions;

    boolean acceptsReusedOffsets;

    RecordIdentity identity = RecordIdentity.OTHER;

    boolean needsOffsetOrder = true;

    /** The text that it never takes. */
    volatile String bad = "bad";

    /** Whether it stops at a record as sinks of 0.3 do, who do not say which it was. */
    boolean earlier;

    /** Called at each step of a task, which fails with what this throws. */
    volatile Step step = (moment, task) -> {};

    /** When a step is. */
    enum Moment {
        START,
        PUT,
        /** The records are there. */
        WRITTEN,
        FLUSH
    }

    /** What happens at a moment. */
    interface Step {
        void at(Moment moment, TaskContext task) throws Exception;
    }

    @Override
    public List<Connector> connectors() {
        return List.of(this);
    }

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public String description() {
        return "A system in memory";
    }

    @Override
    public List<Setting> settings() {
        return List.of();
    }

    @Override
    public void test(TaskContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Guarantee guarantee(Settings settings) {
        return keepsPositions ? Guarantee.EXACTLY_ONCE : Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public boolean keepsPositions(Settings settings) {
        return keepsPositions;
    }

    @Override
    public boolean acceptsReusedOffsets(Settings settings) {
        return acceptsReusedOffsets;
    }

    @Override
    public RecordIdentity recordIdentity(Settings settings) {
        return identity;
    }

    @Override
    public boolean needsOffsetOrder(Settings settings) {
        return needsOffsetOrder;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new Task(context);
    }

    /** Writes what it can and stops at a bad text, as {@code errors.tolerance} says. */
    private final class Task implements SinkTask {
        private final TaskContext context;

        Task(TaskContext context) {
            this.context = context;
        }

        @Override
        public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
            step.at(Moment.START, context);
            shares.put(context.index(), List.copyOf(partitions));
            epochs.add(context.epoch());
            return Map.copyOf(positions);
        }

        @Override
        public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
            step.at(Moment.PUT, context);
            List<String> texts = new ArrayList<>();
            Map<SinkPartition, Long> next = new HashMap<>();
            SinkRecord stopped = null;
            for (SinkRecord record : records) {
                String text = new String(record.value(), UTF_8);
                if (text.equals(bad) && context.settings().text("errors.tolerance").equals("all")) {
                    rejections.add(List.of(new RejectedRecord(record, "it is bad")));
                } else if (text.equals(bad)) {
                    stopped = record;
                    break;
                } else {
                    texts.add(text);
                }
                next.put(
                        new SinkPartition(record.topic(), record.partition()), record.offset() + 1);
            }
            arrived.addAll(texts);
            puts.add(texts.size());
            if (keepsPositions) {
                positions.putAll(next);
            }
            step.at(Moment.WRITTEN, context);
            if (stopped != null) {
                if (earlier) {
                    throw new RefusedException(Reason.INVALID_REQUEST, "it is bad");
                }
                throw new RejectedRecordException(new RejectedRecord(stopped, "it is bad"));
            }
        }

        @Override
        public @Nullable Map<SinkPartition, Long> flush() throws Exception {
            step.at(Moment.FLUSH, context);
            return null;
        }

        @Override
        public void moveTo(Map<SinkPartition, Long> wanted) {
            positions.putAll(wanted);
        }

        @Override
        public void stop() {
            shares.remove(context.index());
        }

        @Override
        public void close() {
            stop();
        }
    }
}
