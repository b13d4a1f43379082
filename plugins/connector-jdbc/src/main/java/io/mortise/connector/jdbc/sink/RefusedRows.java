// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.jdbc.sink;

import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Dialect;
import io.mortise.connector.jdbc.mapping.Row;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes the rows of a failed batch in halves, to find those that the database refuses.
 *
 * <p>An error that blames a row's data rejects that row at once. An unknown error could also be an
 * outage, so a row that causes one alone is only a suspect, and the batch is rolled back and
 * written a second time. The suspect is rejected if it is refused in both passes, repeatedly in the
 * second, and both accept another row for the same operation on its table. One of those rows was
 * then accepted between two refusals of the suspect, which does not happen in an outage. If errors
 * are not tolerated, the sink stops at the suspect and skips nothing, so it needs no such proof.
 */
final class RefusedRows {
    /** The number of attempts to write a suspect row in the second pass. */
    private static final int ATTEMPTS = 15;

    /** This many suspects in a row are taken for an outage. */
    private static final int MAX_SUSPECTS = 50;

    private final Database database;
    private final Connection connection;
    private final Dialect dialect;
    private final RowWriter writer;
    private final boolean tolerant;

    /** Privileges and triggers can differ between the operations on one table. */
    private record Operation(String table, boolean delete) {
        static Operation of(Row row) {
            return new Operation(row.shape().table().name(), row.shape().delete());
        }
    }

    private record Suspect(Row row, SQLException failure) {}

    RefusedRows(Database database, RowWriter writer, boolean tolerant) {
        this.database = database;
        this.connection = database.connection();
        this.dialect = database.dialect();
        this.writer = writer;
        this.tolerant = tolerant;
    }

    /** Returns true if a failure is no known outage, so that single rows may have caused it. */
    boolean mayBeCausedByRows(SQLException failure) {
        return dialect.rowAtFault(failure) || !dialect.retriable(failure);
    }

    /**
     * Rolls the transaction back, and writes the acceptable rows in a new one. If errors are not
     * tolerated, no row after the first refused one is written.
     *
     * @param deferred true if a table has deferred constraints
     * @return the records of the refused rows, in order
     * @throws RetriableException if an unknown error may be an outage
     */
    List<RejectedRecord> writeOthers(List<Row> rows, boolean deferred)
            throws SQLException, RetriableException {
        var first = new Pass(1);
        first.write(rows, deferred);
        if (first.suspects.isEmpty()) {
            return first.rejected;
        }
        var second = new Pass(ATTEMPTS);
        second.write(rows, deferred);
        Set<SinkRecord> suspected = new HashSet<>();
        first.suspects.forEach(it -> suspected.add(it.row.source()));
        for (Suspect suspect : second.suspects) {
            if (!suspected.contains(suspect.row.source())) {
                throw undecided(suspect);
            }
        }
        return second.rejected;
    }

    /**
     * Returns the failure for a suspect that cannot be rejected.
     *
     * @throws SQLException if its error usually means that an operator must act
     */
    private RetriableException undecided(Suspect suspect) throws SQLException {
        if (dialect.needsOperator(suspect.failure)) {
            throw suspect.failure;
        }
        SinkRecord record = suspect.row.source();
        return new RetriableException(
                "cannot write: %s (at record %s-%d offset %d)"
                        .formatted(
                                Database.text(suspect.failure),
                                record.topic(),
                                record.partition(),
                                record.offset()),
                suspect.failure);
    }

    /** One attempt to write the batch, in a transaction of its own. */
    private final class Pass {
        private final int attempts;
        private final List<RejectedRecord> rejected = new ArrayList<>();
        private final List<Suspect> suspects = new ArrayList<>();
        private final Set<Operation> accepted = new HashSet<>();
        private int suspectsInARow;

        Pass(int attempts) {
            this.attempts = attempts;
        }

        void write(List<Row> rows, boolean deferred) throws SQLException, RetriableException {
            connection.rollback();
            database.markTransaction();
            if (deferred) {
                dialect.checkDeferred(connection);
            }
            bisect(rows);
            for (Suspect suspect : suspects) {
                if (!accepted.contains(Operation.of(suspect.row))
                        && (tolerant || dialect.needsOperator(suspect.failure))) {
                    throw undecided(suspect);
                }
            }
        }

        private void bisect(List<Row> rows) throws SQLException, RetriableException {
            if (rows.size() == 1) {
                writeAlone(rows.getFirst());
            } else if (tryWrite(rows) != null) {
                int half = rows.size() / 2;
                bisect(rows.subList(0, half));
                if (tolerant || rejected.isEmpty()) {
                    bisect(rows.subList(half, rows.size()));
                }
            }
        }

        private void writeAlone(Row row) throws SQLException, RetriableException {
            SQLException failure = tryWrite(List.of(row));
            for (int i = 1; i < attempts && failure != null && !dialect.rowAtFault(failure); i++) {
                failure = tryWrite(List.of(row));
            }
            if (failure == null) {
                return;
            }
            if (!dialect.rowAtFault(failure)) {
                suspects.add(new Suspect(row, failure));
                if (++suspectsInARow == MAX_SUSPECTS) {
                    throw undecided(suspects.get(suspects.size() - MAX_SUSPECTS));
                }
            }
            boolean upsert = !row.shape().delete() && !row.shape().keys().isEmpty();
            rejected.add(new RejectedRecord(row.source(), dialect.refusal(failure, upsert)));
        }

        /** Writes all rows and returns null, or writes none and returns the database's refusal. */
        private @Nullable SQLException tryWrite(List<Row> rows) throws SQLException {
            Savepoint start = connection.setSavepoint();
            SQLException refusal = null;
            try {
                writer.write(rows);
                rows.forEach(it -> accepted.add(Operation.of(it)));
                suspectsInARow = 0;
            } catch (SQLException e) {
                if (!mayBeCausedByRows(e)) {
                    throw e;
                }
                connection.rollback(start);
                refusal = e;
            }
            connection.releaseSavepoint(start);
            return refusal;
        }
    }
}
