// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.sink;

import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Positions;
import io.mortise.connector.jdbc.mapping.Document;
import io.mortise.connector.jdbc.mapping.Row;
import io.mortise.connector.jdbc.mapping.RowMapper;
import io.mortise.connector.jdbc.mapping.SinkSettings;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.Rejections;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Writes records in transactions. All rows are first written at once; if the database rejects one,
 * the batch is bisected to find it. Tables are altered only between transactions, because a schema
 * change commits the open transaction.
 */
final class Batches {

    private final Database database;
    private final Connection connection;
    private final SinkSettings settings;
    private final Tables tables;
    private final RowWriter writer;
    private final RefusedRows refusedRows;
    private final Positions positions;
    private final FieldTypes.Reader types = new FieldTypes.Reader();

    Batches(
            Database database,
            SinkSettings settings,
            Tables tables,
            RowWriter writer,
            Positions positions) {
        this.database = database;
        this.connection = database.connection();
        this.settings = settings;
        this.tables = tables;
        this.writer = writer;
        this.refusedRows = new RefusedRows(database, writer, settings.tolerateBadRecords());
        this.positions = positions;
    }

    /**
     * Writes records and their offsets.
     *
     * @throws RejectedRecordException if a record is invalid and errors are not tolerated; the
     *     records before it are committed
     */
    void write(List<SinkRecord> records, Rejections rejections)
            throws SQLException, RetriableException, RejectedRecordException {
        Set<String> renewed = new HashSet<>();
        Map<SinkRecord, Optional<String>> changedEarly = new HashMap<>();
        int from = 0;
        while (from < records.size()) {
            var batch = new Batch(renewed, changedEarly);
            int end = batch.map(records, from);
            try {
                batch.write();
            } catch (RetriableException undecided) {
                if (batch.changeTableEarly()) {
                    continue;
                }
                throw undecided;
            }
            batch.commit(rejections);
            from = end;
        }
    }

    private static boolean isSame(SinkRecord one, SinkRecord other) {
        return one.offset() == other.offset()
                && one.partition() == other.partition()
                && one.topic().equals(other.topic());
    }

    private record NextChange(SinkRecord record, TableChanges.Change change) {}

    /** The records that are written in one transaction. */
    private final class Batch {
        private final Set<String> renewed;
        private final Map<SinkRecord, Optional<String>> changedEarly;
        private final List<SinkRecord> taken = new ArrayList<>();
        private final List<Row> rows = new ArrayList<>();
        private final List<RejectedRecord> rejected = new ArrayList<>();

        /** The first rejected record if errors are not tolerated. No later record is written. */
        private @Nullable RejectedRecord stopped;

        /** The schema change at which the batch ends, or null. */
        private @Nullable NextChange nextChange;

        /**
         * Creates an empty batch.
         *
         * @param renewed the topics whose table definition was already reloaded for these records
         * @param changedEarly the records whose schema change was tried early, each with the reason
         *     if it was refused
         */
        Batch(Set<String> renewed, Map<SinkRecord, Optional<String>> changedEarly) {
            this.changedEarly = changedEarly;
            this.renewed = renewed;
        }

        /**
         * Maps records until one requires a schema change, and returns the index of the first
         * unmapped record.
         */
        int map(List<SinkRecord> records, int from) throws SQLException {
            for (int i = from; i < records.size() && stopped == null; i++) {
                SinkRecord record = records.get(i);
                try {
                    Document document = Document.of(record, types.read(record.headers()), settings);
                    tables.open(record.origin());
                    TableChanges.Change change = tables.needed(document);
                    if (change != null && !rows.isEmpty()) {
                        Optional<String> refusal =
                                changedEarly.getOrDefault(record, Optional.empty());
                        if (refusal.isPresent()) {
                            throw new RecordMappingException(refusal.get());
                        }
                        nextChange = new NextChange(record, change);
                        return i;
                    }
                    if (change != null) {
                        tables.change(record.origin(), change);
                    }
                    if (!tables.deletesFromMissingTable(document)) {
                        rows.add(row(document));
                    }
                } catch (RecordMappingException e) {
                    reject(record, String.valueOf(e.getMessage()));
                }
                taken.add(record);
            }
            return records.size();
        }

        /**
         * Rolls back and makes the schema change at which the batch ends, so that a row with an
         * unknown error can be compared with the rows after that change.
         *
         * @return true if the records should be mapped again
         */
        boolean changeTableEarly() throws SQLException {
            NextChange next = nextChange;
            if (next == null
                    || !settings.tolerateBadRecords()
                    || changedEarly.containsKey(next.record())) {
                return false;
            }
            connection.rollback();
            try {
                requireExactRows(next);
                tables.change(next.record().origin(), next.change());
                changedEarly.put(next.record(), Optional.empty());
            } catch (RecordMappingException e) {
                changedEarly.put(next.record(), Optional.of(String.valueOf(e.getMessage())));
            }
            return true;
        }

        /** Refuses the change if the table would refuse it once the batch's rows are stored. */
        private void requireExactRows(NextChange next) throws RecordMappingException {
            String table = settings.tableFor(next.record().origin());
            for (Row row : rows) {
                SinkRecord record = row.source();
                if (settings.tableFor(record.origin()).equals(table)) {
                    TableChanges.requireExact(
                            next.change(),
                            Document.of(record, types.read(record.headers()), settings),
                            settings);
                }
            }
        }

        private Row row(Document document) throws SQLException, RecordMappingException {
            String topic = document.record().origin();
            RowMapper mapper = tables.mapper(topic);
            if (mapper == null) {
                throw new RecordMappingException(
                        "the table does not exist yet, and a tombstone cannot create it");
            }
            try {
                return mapper.map(document);
            } catch (RecordMappingException e) {
                if (renewed.add(topic) && tables.reload(topic)) { // the table has been altered
                    return row(document);
                }
                throw e;
            }
        }

        private void reject(SinkRecord record, String why) {
            var refused = new RejectedRecord(record, why);
            if (settings.tolerateBadRecords()) {
                rejected.add(refused);
            } else {
                stopped = refused;
            }
        }

        void write() throws SQLException, RetriableException {
            database.markTransaction();
            boolean deferred = rows.stream().anyMatch(row -> row.shape().table().deferred());
            try {
                writer.write(rows);
                if (deferred) {
                    database.dialect().checkDeferred(connection);
                }
            } catch (SQLException e) {
                if (rows.isEmpty() || !refusedRows.mayBeCausedByRows(e)) {
                    throw e;
                }
                refusedRows
                        .writeOthers(rows, deferred)
                        .forEach(it -> reject(it.source(), it.why()));
            }
        }

        void commit(Rejections rejections) throws SQLException, RejectedRecordException {
            RejectedRecord end = stopped;
            Map<SinkPartition, Long> next = new LinkedHashMap<>();
            for (SinkRecord record : taken) {
                if (end != null && isSame(end.source(), record)) {
                    break;
                }
                var partition = new SinkPartition(record.topic(), record.partition());
                next.put(partition, record.offset() + 1);
            }
            positions.move(next);
            if (!rejected.isEmpty()) {
                rejections.add(rejected);
            }
            connection.commit();
            if (end != null) {
                throw new RejectedRecordException(end);
            }
        }
    }
}
