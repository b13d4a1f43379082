// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside.postgres;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.storage.CheckableStorage;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageProblem;

import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The logs of one store. A flush is a synchronous commit, so a force has nothing left to do. */
final class PostgresEngine implements StorageEngine, CheckableStorage {
    private static final Set<Durability> DURABILITIES = Set.of(Durability.OS, Durability.DISK);
    private static final String WHERE_LOG =
            " WHERE store = ? AND tenant = ? AND topic = ? AND partition = ? AND generation = ?";
    private static final int CHECK_BYTES = 1 << 20;

    private record Row(long key, LogId id) {}

    private final Database database;
    private final long store;
    private final Metrics.Counter appendedBytes;
    private final Set<LogId> openLogs = ConcurrentHashMap.newKeySet();

    PostgresEngine(Database database, long store, Metrics metrics) {
        this.database = database;
        this.store = store;
        this.appendedBytes =
                metrics.counter(
                        "mortise_postgres_appended_bytes_total", "Bytes of the appended batches");
    }

    static void requireSupported(LogConfig config) {
        if (!DURABILITIES.contains(config.durability())) {
            throw new IllegalArgumentException(
                    "the engine postgres does not offer the durability " + config.durability());
        }
    }

    @Override
    public Set<Durability> durabilities() {
        return DURABILITIES;
    }

    @Override
    public List<LogId> logs() throws IOException {
        return rows().stream().map(Row::id).toList();
    }

    private List<Row> rows() throws IOException {
        return database.read(
                sql ->
                        sql.query(
                                PostgresEngine::row,
                                "SELECT id, tenant, topic, partition, shard, generation FROM"
                                        + " mortise_logs WHERE store = ?",
                                store));
    }

    private static Row row(ResultSet row) throws SQLException {
        var tenant = new TenantId(row.getString(2));
        var topic = new TopicId(row.getObject(3, UUID.class));
        return new Row(
                row.getLong(1),
                new LogId(tenant, topic, row.getInt(4), row.getInt(5), row.getInt(6)));
    }

    private Object[] name(LogId id, Object... more) {
        return Stream.concat(
                        Stream.of(
                                store,
                                id.tenant().name(),
                                id.topicId().uuid(),
                                id.partition(),
                                id.generation()),
                        Stream.of(more))
                .toArray();
    }

    @Override
    public LogStorage openLog(LogId id, int leaderEpoch, LogConfig config) throws IOException {
        requireSupported(config);
        return database.commit(
                sql -> {
                    if (openLogs.contains(id)) {
                        throw new IllegalStateException("log " + id + " is already open");
                    }
                    sql.execute(
                            "INSERT INTO mortise_logs (store, tenant, topic, partition, generation,"
                                + " shard, start_offset, min_end_offset) VALUES (?, ?, ?, ?, ?, ?,"
                                + " ?, ?) ON CONFLICT DO NOTHING",
                            name(id, id.shard(), config.startOffset(), config.startOffset()));
                    long key =
                            sql.query(
                                            row -> row.getLong(1),
                                            "SELECT id FROM mortise_logs" + WHERE_LOG,
                                            name(id))
                                    .getFirst();
                    var log =
                            new PostgresLog(
                                    database, id, key, appendedBytes, () -> openLogs.remove(id));
                    log.open(sql, leaderEpoch, config);
                    // Only a log that the caller receives counts as open.
                    sql.connection().commit();
                    openLogs.add(id);
                    return log;
                });
    }

    @Override
    public void deleteLog(LogId id) throws IOException {
        database.commit(sql -> sql.execute("DELETE FROM mortise_logs" + WHERE_LOG, name(id)));
    }

    @Override
    public void flush() throws IOException {
        database.commitRound();
    }

    @Override
    public void force() throws IOException {
        database.commitRound();
    }

    @Override
    public List<StorageProblem> check() throws IOException {
        List<StorageProblem> problems = new ArrayList<>();
        for (Row log : rows()) {
            for (List<Batch> page = page(log, 0);
                    !page.isEmpty();
                    page = page(log, page.getLast().endOffset())) {
                page.stream()
                        .filter(it -> !it.isIntact())
                        .map(
                                it ->
                                        new StorageProblem(
                                                log.id(),
                                                Batch.TABLE,
                                                it.baseOffset(),
                                                it.endOffset(),
                                                "A batch does not match its checksum.",
                                                "Restore its row from a backup of the database."))
                        .forEach(problems::add);
            }
        }
        return problems;
    }

    private List<Batch> page(Row log, long offset) throws IOException {
        return database.read(
                sql -> Batch.select(sql, log.key(), offset, Long.MAX_VALUE, CHECK_BYTES));
    }

    @Override
    public void close() throws IOException {
        try {
            database.commitRound();
        } finally {
            database.disconnect();
        }
    }
}
