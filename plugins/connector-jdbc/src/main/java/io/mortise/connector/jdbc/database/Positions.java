// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Stores a sink's positions in the table {@code mortise_offsets}: for each connector, topic and
 * partition, the next offset and the epoch of the writing task. Offsets are updated in the
 * transaction that writes the rows. A task claims its partitions when it starts, which fences tasks
 * with an older epoch.
 *
 * <p>An offset changes only from the value that this task last stored, because a connection through
 * a pooler can outlive a crash or failover that loses commits. After a failed transaction, this
 * object must be discarded.
 */
public final class Positions {
    private static final String TABLE = "mortise_offsets";

    /** The SQLSTATE of a transaction that was rolled back because it conflicted with another. */
    private static final String VICTIM = "40001";

    /** The offset of a partition that is claimed but has no written records yet. */
    private static final long NONE = -1;

    private final Database database;
    private final Connection connection;
    private final String connector;
    private final long epoch;

    /** The quoted column name {@code partition}, which is a reserved word in MySQL. */
    private final String partition;

    private final Map<SinkPartition, Long> known = new HashMap<>();

    public Positions(Database database, String connector, long epoch) {
        this.database = database;
        this.connection = database.connection();
        this.connector = connector;
        this.epoch = epoch;
        this.partition = database.dialect().quoted("partition");
    }

    /**
     * Creates the table if it is missing, or adds the epoch column to a table of version 0.3. First
     * ends the session of the earlier task with the same index, unless this task is outdated
     * itself.
     */
    public void prepare(int taskIndex) throws SQLException {
        Table table = database.describe(TABLE);
        if (table == null || table.column("epoch") == null || !hasLaterEpoch()) {
            database.takeOver(connector + " task " + taskIndex);
        }
        if (table == null) {
            change(database.dialect().createPositions());
        } else if (table.column("epoch") == null) {
            change("ALTER TABLE " + TABLE + " ADD COLUMN epoch bigint NOT NULL DEFAULT 0");
        }
    }

    private boolean hasLaterEpoch() throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement(
                        "SELECT 1 FROM mortise_offsets WHERE connector = ? AND epoch > ?")) {
            select.setString(1, connector);
            select.setLong(2, epoch);
            try (ResultSet rows = select.executeQuery()) {
                return rows.next();
            }
        }
    }

    private void change(String sql) throws SQLException {
        database.markTransaction();
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
            connection.commit();
        } catch (SQLException e) {
            connection.rollback();
            Table table = database.describe(TABLE);
            if (table == null || table.column("epoch") == null) {
                throw e;
            } // otherwise another task made the change first
        }
    }

    /**
     * Claims partitions for this task, waiting for any commit of an earlier task to finish.
     *
     * @return the next offset of every partition from which this connector has written records
     */
    public Map<SinkPartition, Long> claim(Collection<SinkPartition> partitions)
            throws SQLException {
        database.markTransaction();
        known.clear();
        Map<SinkPartition, Long> epochs = new HashMap<>();
        try (PreparedStatement select =
                connection.prepareStatement(
                        "SELECT topic, "
                                + partition
                                + ", next_offset, epoch FROM mortise_offsets WHERE connector = ?"
                                + " FOR UPDATE")) {
            select.setString(1, connector);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    var found = new SinkPartition(rows.getString(1), rows.getInt(2));
                    known.put(found, rows.getLong(3));
                    epochs.put(found, rows.getLong(4));
                }
            }
        }
        for (SinkPartition wanted : partitions) {
            if (epochs.getOrDefault(wanted, 0L) > epoch) {
                connection.rollback();
                throw fenced(wanted);
            }
            store(wanted, known.getOrDefault(wanted, NONE));
        }
        connection.commit();
        Map<SinkPartition, Long> written = new HashMap<>(known);
        written.values().removeIf(next -> next == NONE);
        return written;
    }

    /** Stores next offsets in the open transaction. */
    public void move(Map<SinkPartition, Long> next) throws SQLException {
        for (var entry : next.entrySet()) {
            store(entry.getKey(), entry.getValue());
        }
    }

    private void store(SinkPartition of, long next) throws SQLException {
        boolean there = known.containsKey(of);
        String sql =
                there
                        ? "UPDATE mortise_offsets SET next_offset = ?, epoch = ? WHERE connector ="
                                + " ? AND topic = ? AND "
                                + partition
                                + " = ? AND epoch <= ? AND next_offset = ?"
                        : "INSERT INTO mortise_offsets (next_offset, epoch, connector, topic, "
                                + partition
                                + ") VALUES (?, ?, ?, ?, ?)";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setLong(1, next);
            statement.setLong(2, epoch);
            statement.setString(3, connector);
            statement.setString(4, of.topic());
            statement.setInt(5, of.partition());
            if (there) {
                statement.setLong(6, epoch);
                statement.setLong(7, known.getOrDefault(of, NONE));
            }
            if (statement.executeUpdate() == 0) {
                connection.rollback(); // releases the locks, and lets the query see a new epoch
                if (!isClaimable(of)) {
                    throw fenced(of);
                }
                throw new SQLException(
                        TABLE
                                + " does not contain the last committed offset of "
                                + of.topic()
                                + "-"
                                + of.partition()
                                + "; resuming from the stored offsets",
                        VICTIM);
            }
        } catch (SQLException e) {
            if (there || !database.dialect().rowAtFault(e)) {
                throw e;
            }
            throw new SQLException("another task has stored an offset for " + of, VICTIM, e);
        }
        known.put(of, next);
    }

    /** Returns true if a partition has a row that no later task has claimed. */
    private boolean isClaimable(SinkPartition of) throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement(
                        "SELECT epoch FROM mortise_offsets WHERE connector = ? AND topic = ? AND "
                                + partition
                                + " = ?")) {
            select.setString(1, connector);
            select.setString(2, of.topic());
            select.setInt(3, of.partition());
            try (ResultSet rows = select.executeQuery()) {
                return rows.next() && rows.getLong(1) <= epoch;
            }
        }
    }

    private RefusedException fenced(SinkPartition of) {
        return new RefusedException(
                Reason.FENCED_EPOCH,
                "another task of connector "
                        + connector
                        + " has taken over partition "
                        + of.topic()
                        + "-"
                        + of.partition()
                        + ": "
                        + TABLE
                        + " has an epoch later than "
                        + epoch);
    }
}
