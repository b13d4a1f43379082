// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Simulates the broker for a source: stores committed records and positions in memory. */
public final class SourceHarness extends TaskHarness {
    private final SourceConnector connector;
    private final List<SourceRecord> records = new ArrayList<>();
    private final Map<String, String> positions = new HashMap<>();

    /**
     * Creates a harness with no records and no committed positions.
     *
     * @param name the name of the connector; use a new name for a connector that starts from
     *     scratch
     * @param settings the settings as a user would write them; defaults are added
     */
    public SourceHarness(SourceConnector connector, String name, Map<String, String> settings) {
        super(connector, name, settings);
        this.connector = connector;
    }

    /** Creates a task without starting it. */
    public SourceRun task() throws Exception {
        return new SourceRun(this, call("task", () -> connector.task(context())));
    }

    /** Returns an empty list, which means that the source may write to any topic. */
    @Override
    List<String> topics() {
        return List.of();
    }

    /** Returns the committed records of all topics. */
    public List<SourceRecord> records() {
        return List.copyOf(records);
    }

    /** Returns the committed positions, which the next task receives when it starts. */
    public Map<String, String> positions() {
        return Map.copyOf(positions);
    }

    /** Sets a position, as an operator does while no task runs. */
    public void setPosition(String partition, String offset) {
        positions.put(partition, offset);
    }

    /** Commits records together with their positions, as the broker's transaction does. */
    void commit(List<SourceRecord> brought) {
        for (SourceRecord record : brought) {
            records.add(record);
            SourcePosition position = record.position();
            if (position != null) {
                commit(position);
            }
        }
    }

    void remove(String partition) {
        positions.remove(partition);
    }

    void commit(SourcePosition position) {
        positions.put(position.partition(), position.offset());
    }
}
