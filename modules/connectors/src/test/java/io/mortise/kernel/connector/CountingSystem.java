// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A system that has the numbers from 0 on, one row of them for each task. */
class CountingSystem extends AbstractTestConnector implements ConnectorProvider, SourceConnector {
    /** How many numbers there are in each row. */
    volatile int end;

    /** Whether it tells positions; otherwise it goes on behind what was said to be committed. */
    boolean tellsPositions = true;

    /** How many rows there are. */
    int rows = 1;

    final List<Integer> acknowledged = new CopyOnWriteArrayList<>();
    final List<TaskContext> tasks = new CopyOnWriteArrayList<>();

    /** Makes a record of a number. */
    volatile Maker maker = (row, number) -> record("t", row, number, Integer.toString(number));

    final AtomicInteger starts = new AtomicInteger();
    final AtomicInteger polls = new AtomicInteger();

    /** Called before each answer. */
    volatile Runnable polled = () -> {};

    /** Told while there are no records. */
    volatile List<SourcePosition> idlePositions = List.of();

    /** The partitions that are reported as removed while there are no records. */
    volatile List<String> removedRows = List.of();

    /** The gaps that the next poll reports. */
    final Queue<InputGap> gaps = new ConcurrentLinkedQueue<>();

    /** Makes records. */
    interface Maker {
        SourceRecord make(int row, int number);
    }

    CountingSystem() {
        super("counting");
    }

    SourceRecord record(String topic, int row, int number, String value) {
        return record(topic, -1, row, number, value);
    }

    SourceRecord record(String topic, int partition, int row, int number, String value) {
        return new SourceRecord(
                topic,
                partition,
                -1,
                ("row " + row).getBytes(UTF_8),
                value.getBytes(UTF_8),
                List.of(),
                tellsPositions ? new SourcePosition("row " + row, "" + (number + 1)) : null);
    }

    @Override
    public List<Connector> connectors() {
        return List.of(this);
    }

    @Override
    public int tasks(Settings settings, int most) {
        return Math.min(rows, most);
    }

    @Override
    public SourceTask task(TaskContext context) {
        tasks.add(context);
        return new Task(context);
    }

    private final class Task implements SourceTask {
        private final TaskContext context;
        private int next;

        Task(TaskContext context) {
            this.context = context;
        }

        @Override
        public void start(Map<String, String> positions) {
            starts.incrementAndGet();
            next =
                    tellsPositions
                            ? Integer.parseInt(
                                    positions.getOrDefault("row " + context.index(), "0"))
                            : acknowledged.size();
        }

        @Override
        public List<SourceRecord> poll() {
            polls.incrementAndGet();
            polled.run();
            List<SourceRecord> records = new ArrayList<>();
            while (next < end && records.size() < 7) {
                records.add(maker.make(context.index(), next++));
            }
            return records;
        }

        @Override
        public List<InputGap> gaps() {
            return Stream.ofNullable(gaps.poll()).toList();
        }

        @Override
        public List<SourcePosition> positions() {
            return idlePositions;
        }

        @Override
        public List<String> removedPartitions() {
            return removedRows;
        }

        @Override
        public void committed(List<SourceRecord> records) {
            records.forEach(each -> acknowledged.add(records.size()));
        }

        @Override
        public void stop() {}

        @Override
        public void close() {}
    }
}
