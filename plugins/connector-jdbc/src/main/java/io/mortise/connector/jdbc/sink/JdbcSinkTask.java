// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.sink;

import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Positions;
import io.mortise.connector.jdbc.mapping.Document;
import io.mortise.connector.jdbc.mapping.SinkSettings;
import io.mortise.drivers.Drivers;
import io.mortise.mapping.KeyConflicts;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Writes each batch of records in one transaction with its next offsets, so that a record is
 * written exactly once even if the broker or the database crashes.
 */
public final class JdbcSinkTask implements SinkTask {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcSinkTask.class);

    private final Drivers drivers;
    private final TaskContext context;
    private final SinkSettings settings;
    private @Nullable Open open;

    public JdbcSinkTask(Drivers drivers, TaskContext context) {
        this.drivers = drivers;
        this.context = context;
        this.settings = SinkSettings.of(context.settings());
    }

    /** The state of the task while it is connected. */
    private record Open(Database database, Positions positions, Batches batches) {}

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException {
        Database database = connect();
        try {
            var positions = new Positions(database, context.qualifiedName(), context.epoch());
            positions.prepare(context.index());
            Map<SinkPartition, Long> next = positions.claim(partitions);
            var tables = new Tables(database, settings, new KeyConflicts(context, LOG::warn));
            if (!context.transformed()) { // transforms may route records to other tables
                for (SinkPartition partition : partitions) {
                    tables.open(partition.topic());
                }
            }
            var writer =
                    new RowWriter(
                            database, database.dialect().maxStatementBytes(database.connection()));
            open =
                    new Open(
                            database,
                            positions,
                            new Batches(database, settings, tables, writer, positions));
            return next;
        } catch (SQLException e) {
            close(database);
            throw Database.translated(database.dialect(), "cannot start the sink task", e);
        } catch (RuntimeException e) {
            close(database);
            throw e;
        }
    }

    private Database connect() throws RetriableException {
        try {
            return settings.connection().open(drivers);
        } catch (SQLException e) {
            throw settings.connection().refused(e);
        }
    }

    private Open opened() {
        Open now = open;
        if (now == null) {
            throw new IllegalStateException("the task is not started");
        }
        return now;
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections)
            throws RetriableException, RejectedRecordException {
        Open now = opened();
        try {
            now.batches.write(records, rejections);
        } catch (SQLException e) {
            throw Database.translated(now.database.dialect(), "cannot write", e);
        }
    }

    @Override
    public @Nullable Object rowKey(SinkRecord record) {
        try {
            return List.of(
                    settings.tableFor(record.origin()),
                    Document.of(record, FieldTypes.NONE, settings).keyTexts(settings));
        } catch (RecordMappingException e) {
            return null;
        }
    }

    @Override
    public void moveTo(Map<SinkPartition, Long> positions) throws RetriableException {
        Open now = opened();
        try {
            now.database.markTransaction();
            now.positions.move(positions);
            now.database.connection().commit();
        } catch (SQLException e) {
            throw Database.translated(now.database.dialect(), "cannot change positions", e);
        }
    }

    @Override
    public void stop() {
        Open now = open;
        open = null;
        if (now != null) {
            close(now.database);
        }
    }

    /** Closes the connection, which rolls back any open transaction. */
    private void close(Database database) {
        try {
            database.close();
        } catch (SQLException e) {
            LOG.debug(
                    "connector {}: cannot close the database connection: {}",
                    context.connector(),
                    Database.text(e));
        }
    }

    @Override
    public void close() {
        stop();
    }
}
