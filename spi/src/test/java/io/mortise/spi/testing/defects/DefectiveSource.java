// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.defects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** A source that reads the rows of the in-memory database in order. */
final class DefectiveSource extends DefectiveConnector implements SourceConnector {
    private static final int MOST = 1_000;

    /** The position after the last poll, used by the defect that ignores committed positions. */
    private int consumed;

    DefectiveSource(MemoryDatabase system, ConnectorDefect defect) {
        super(system, defect);
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new Task(context);
    }

    private final class Task implements SourceTask {
        private final TaskContext context;
        private int next;

        Task(TaskContext context) {
            this.context = context;
        }

        @Override
        public void start(Map<String, String> positions) throws Exception {
            begin(context);
            reach();
            next =
                    has(ConnectorDefect.FORGETS_POSITIONS)
                            ? 0
                            : Integer.parseInt(positions.getOrDefault("rows", "0"));
            if (has(ConnectorDefect.CONSUMES_WHEN_POLLED)) {
                next = consumed;
            }
        }

        private void reach() throws Exception {
            try {
                system.reach();
            } catch (RetriableException away) {
                throw translated(away);
            }
        }

        @Override
        public List<SourceRecord> poll() throws Exception {
            reach();
            boolean all = has(ConnectorDefect.ANSWERS_ALL_AT_ONCE);
            var records = new ArrayList<SourceRecord>();
            for (long number : system.rows(next, all ? Integer.MAX_VALUE - next : MOST)) {
                next++;
                records.add(
                        new SourceRecord(
                                "rows",
                                -1,
                                -1,
                                null,
                                ("{\"id\":" + number + "}").getBytes(UTF_8),
                                List.of(),
                                new SourcePosition("rows", Integer.toString(next))));
            }
            consumed = next;
            if (has(ConnectorDefect.REORDERS)) {
                Collections.reverse(records);
            }
            return records;
        }

        @Override
        public void stop() {
            next = 0;
        }

        @Override
        public void close() {
            stop();
        }
    }
}
