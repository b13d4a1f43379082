// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.defects;

import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.testing.connector.SinkConnectorTck.Savepoint;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An in-memory database that stores numbered rows, and sink positions together with them. */
final class MemoryDatabase {
    private final List<Long> rows = new ArrayList<>();
    private final Map<String, Map<SinkPartition, Long>> positions = new HashMap<>();
    private final Map<String, Long> epochs = new HashMap<>();
    private boolean away;
    private int rollbacks;

    synchronized void away(boolean holds) {
        away = holds;
    }

    synchronized void reach() throws RetriableException {
        if (away) {
            throw new RetriableException("the external system is unavailable", null);
        }
    }

    synchronized List<Long> rows() {
        return List.copyOf(rows);
    }

    /** Returns up to {@code most} rows, starting at index {@code from}. */
    synchronized List<Long> rows(int from, int most) throws RetriableException {
        reach();
        return List.copyOf(rows.subList(from, Math.min(rows.size(), from + most)));
    }

    synchronized void add(List<Long> numbers) {
        rows.addAll(numbers);
    }

    /** Registers a new task epoch for a connector, and returns the connector's stored positions. */
    synchronized Map<SinkPartition, Long> begin(String connector, long epoch)
            throws RetriableException {
        reach();
        check(connector, epoch);
        epochs.put(connector, epoch);
        return Map.copyOf(positions.getOrDefault(connector, Map.of()));
    }

    private void check(String connector, long epoch) {
        if (epoch < epochs.getOrDefault(connector, 0L)) {
            throw new IllegalStateException("a newer task has taken over");
        }
    }

    /** Writes rows and positions in one transaction. */
    synchronized void write(
            String connector, long epoch, List<Long> numbers, Map<SinkPartition, Long> behind)
            throws RetriableException {
        reach();
        check(connector, epoch);
        rows.addAll(numbers);
        positions.computeIfAbsent(connector, key -> new HashMap<>()).putAll(behind);
    }

    synchronized Savepoint savepoint() {
        int rowCount = rows.size();
        Map<String, Map<SinkPartition, Long>> saved = new HashMap<>();
        positions.forEach((connector, next) -> saved.put(connector, new HashMap<>(next)));
        return () -> {
            synchronized (this) {
                rows.subList(rowCount, rows.size()).clear();
                positions.clear();
                positions.putAll(saved);
                rollbacks++;
            }
        };
    }

    synchronized int rollbacks() {
        return rollbacks;
    }
}
