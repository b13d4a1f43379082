// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.source;

import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.mapping.SourceSettings;
import io.mortise.drivers.Drivers;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reads this task's share of the tables in turn. Tables are assigned by the hash of their name, so
 * adding or dropping a table does not move others between tasks.
 */
public final class JdbcSourceTask implements SourceTask {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcSourceTask.class);
    private static final long LONGEST_WAIT_MILLIS = 1_000;

    private final Drivers drivers;
    private final TaskContext context;
    private final SourceSettings settings;

    /** The positions at which new readers begin, by table. */
    private Map<String, String> positions = new HashMap<>();

    private @Nullable Open open;

    /** The readers that may have rows. A reader that finds none moves to {@link #idle}. */
    private final Queue<TableReader> ready = new ArrayDeque<>();

    private final Queue<TableReader> idle = new ArrayDeque<>();
    private final Set<String> known = new HashSet<>();
    private long lookAgainNanos;
    private long lookForTablesNanos;

    public JdbcSourceTask(Drivers drivers, TaskContext context) {
        this.drivers = drivers;
        this.context = context;
        this.settings = SourceSettings.of(context.settings());
    }

    /** The state of the task while it is connected. */
    private record Open(Database database, TableSearch search) {}

    private long now() {
        return context.plugin().clock().nanoTime();
    }

    @Override
    public void start(Map<String, String> committed) throws RetriableException {
        stop();
        positions = new HashMap<>(committed);
        Database database = connect();
        var opened = new Open(database, new TableSearch(database, settings));
        open = opened;
        try {
            findTables(opened.search);
        } catch (SQLException e) {
            throw Database.translated(
                    database.dialect(),
                    settings.query().isEmpty()
                            ? "cannot look up the tables"
                            : "cannot run the query",
                    e);
        }
    }

    private Database connect() throws RetriableException {
        try {
            return settings.connection().open(drivers);
        } catch (SQLException e) {
            throw settings.connection().refused(e);
        }
    }

    private void findTables(TableSearch search) throws SQLException {
        lookForTablesNanos = now() + TimeUnit.MILLISECONDS.toNanos(settings.tablePollMillis());
        for (TableReader reader : search.readers(this::isMine)) {
            known.add(reader.name());
            String position = positions.get(reader.name());
            if (position != null) {
                reader.moveTo(position);
            }
            ready.add(reader);
            LOG.info("Connector {} reads {}", context.connector(), reader.name());
        }
    }

    private boolean isMine(String table) {
        return !known.contains(table)
                && Math.floorMod(table.hashCode(), context.count()) == context.index();
    }

    @Override
    public List<SourceRecord> poll() throws RetriableException, InterruptedException {
        Open now = open;
        if (now == null) {
            throw new IllegalStateException("poll before start");
        }
        try {
            if (now() - lookForTablesNanos >= 0) {
                findTables(now.search);
            }
            if (ready.isEmpty()) {
                awaitRows();
            }
            if (now() - lookAgainNanos >= 0) { // even if another table always has rows
                ready.addAll(idle);
                idle.clear();
            }
            while (!ready.isEmpty()) {
                TableReader reader = ready.remove();
                List<SourceRecord> records = reader.read(now());
                if (!records.isEmpty()) {
                    ready.add(reader); // the other tables are read first
                    return records;
                }
                if (reader.isOutdated()) {
                    positions.put(reader.name(), reader.position());
                    known.remove(reader.name());
                    findTables(now.search);
                    return List.of();
                }
                idle.add(reader);
                lookAgainNanos = now() + TimeUnit.MILLISECONDS.toNanos(settings.pollMillis());
            }
            return List.of();
        } catch (SQLException e) {
            throw Database.translated(now.database.dialect(), "cannot read", e);
        }
    }

    @Override
    public List<String> warnings() {
        return Stream.concat(ready.stream(), idle.stream())
                .flatMap(it -> Stream.ofNullable(it.warning()))
                .sorted()
                .toList();
    }

    private void awaitRows() throws InterruptedException {
        long millis = TimeUnit.NANOSECONDS.toMillis(lookAgainNanos - now()) + 1;
        TimeUnit.MILLISECONDS.sleep(Math.min(LONGEST_WAIT_MILLIS, millis));
    }

    @Override
    public void stop() {
        Open now = open;
        open = null;
        ready.clear();
        idle.clear();
        known.clear();
        if (now != null) {
            try {
                now.database.close();
            } catch (SQLException e) {
                LOG.debug(
                        "connector {}: cannot close the database connection: {}",
                        context.connector(),
                        Database.text(e));
            }
        }
    }

    @Override
    public void close() {
        stop();
    }
}
