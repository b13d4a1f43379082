// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.defects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A sink that either writes rows together with their positions, or buffers rows and lets the broker
 * store the positions.
 */
final class DefectiveSink extends DefectiveConnector implements SinkConnector {
    private static final Pattern ROW = Pattern.compile("\\{\"id\":(\\d+),.*}");
    private static final int MAX_GATHERED = 5_000;

    DefectiveSink(MemoryDatabase system, ConnectorDefect defect) {
        super(system, defect);
    }

    @Override
    public boolean keepsPositions(Settings settings) {
        return !settings.flag("gather");
    }

    @Override
    public boolean acceptsReusedOffsets(Settings settings) {
        return true;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new Task(context);
    }

    private final class Task implements SinkTask {
        private final TaskContext context;
        private final boolean gathers;
        private final boolean tolerant;
        private final List<Long> rows = new ArrayList<>();
        private final Map<SinkPartition, Long> behind = new HashMap<>();
        private int rollbacksAtStart;

        Task(TaskContext context) {
            this.context = context;
            gathers = context.settings().flag("gather");
            tolerant = context.settings().text("errors.tolerance").equals("all");
        }

        private long epoch() {
            return has(ConnectorDefect.IGNORES_EPOCHS) ? Long.MAX_VALUE : context.epoch();
        }

        @Override
        public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
            begin(context);
            rollbacksAtStart = system.rollbacks();
            try {
                var kept = system.begin(context.connector(), epoch());
                return has(ConnectorDefect.FORGETS_POSITIONS) ? Map.of() : kept;
            } catch (RetriableException away) {
                throw translated(away);
            }
        }

        @Override
        public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
            var rejected = new ArrayList<RejectedRecord>();
            for (SinkRecord record : records) {
                byte[] value = record.value();
                if (value == null && has(ConnectorDefect.FAILS_AT_TOMBSTONES)) {
                    throw new NullPointerException("value");
                }
                Matcher row = ROW.matcher(value == null ? "" : new String(value, UTF_8));
                if (row.matches()) {
                    rows.add(Long.valueOf(row.group(1)));
                } else if (tolerant) {
                    rejected.add(new RejectedRecord(record, "the value is not a valid row"));
                } else {
                    if (!has(ConnectorDefect.DROPS_WHAT_IS_BEFORE)) {
                        write();
                    }
                    throw new RejectedRecordException(
                            new RejectedRecord(record, "the value is not a valid row"));
                }
                behind.put(
                        new SinkPartition(record.topic(), record.partition()), record.offset() + 1);
            }
            reject(rejected, rejections);
            if (!gathers) {
                write();
            } else if (rows.size() > MAX_GATHERED && !has(ConnectorDefect.GATHERS_WITHOUT_END)) {
                write();
            }
        }

        private void reject(List<RejectedRecord> rejected, Rejections rejections) {
            if (rejected.isEmpty() || has(ConnectorDefect.HIDES_REJECTIONS)) {
                return;
            }
            try {
                rejections.add(rejected);
            } catch (RefusedException notNow) {
                if (!has(ConnectorDefect.PASSES_WHAT_NOBODY_KEEPS)) {
                    throw notNow;
                }
            }
        }

        private void write() throws Exception {
            if (system.rollbacks() != rollbacksAtStart
                    && !has(ConnectorDefect.IGNORES_LOST_COMMITS)) {
                throw new RetriableException("the external system has lost commits", null);
            }
            try {
                system.write(context.connector(), epoch(), rows, behind);
                rows.clear();
            } catch (RetriableException away) {
                throw translated(away);
            }
        }

        @Override
        public @Nullable Map<SinkPartition, Long> flush() throws Exception {
            if (!gathers || has(ConnectorDefect.IS_SAFE_TOO_EARLY)) {
                return null;
            }
            if (has(ConnectorDefect.GATHERS_WITHOUT_END)) {
                try {
                    system.reach();
                } catch (RetriableException away) {
                    return Map.of();
                }
            }
            write();
            return null;
        }

        @Override
        public void moveTo(Map<SinkPartition, Long> positions) throws Exception {
            if (!has(ConnectorDefect.MOVES_NOTHING)) {
                system.write(context.connector(), epoch(), List.of(), positions);
            }
        }

        @Override
        public void stop() {
            rows.clear();
            behind.clear();
        }

        @Override
        public void close() {
            stop();
        }
    }
}
