// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Commits a data file together with the connector's {@link Checkpoint}.
 *
 * <p>The checkpoint is a table property, because other tools expire snapshots. Iceberg repeats a
 * conflicting commit on newer metadata, so each attempt checks that this metadata still has the
 * checkpoint that the rows follow. Every change of the checkpoint adds a snapshot, even without
 * rows, because a REST catalog detects conflicts of snapshots but not of properties.
 *
 * <p>A commit that fails may have succeeded in the catalog. So no file is deleted then, and the
 * task must start again and read the checkpoint.
 */
final class TableCommitter {
    /** The table property that lets the connector expire snapshots. */
    static final String EXPIRE_SNAPSHOTS = "mortise.expire-snapshots";

    static final int COMMITS_PER_EXPIRY = 20;

    /** A quarter of the metadata that the sink can load. */
    private static final long MAX_SNAPSHOT_BYTES = 16 << 20;

    /** The size of a snapshot in the metadata, without its summary. */
    private static final int SNAPSHOT_OVERHEAD_BYTES = 500;

    private static final Logger LOG = LoggerFactory.getLogger(TableCommitter.class);

    private final Table table;
    private final TableOperations operations;
    private final String property;
    private final long epoch;

    /** The schema whose field ids the data files use. */
    private final Schema schema;

    private Checkpoint committed;

    /** Reads the checkpoint, and fences the tasks of earlier epochs. */
    TableCommitter(Table table, String connector, long epoch) {
        this.table = table;
        this.operations = ((HasTableOperations) table).operations();
        this.property = "mortise.checkpoint." + connector;
        this.epoch = epoch;
        this.schema = table.schema();
        committed = readCheckpoint(operations.current());
        if (committed.epoch() < epoch) {
            commit(null, Map.of());
        }
    }

    Table table() {
        return table;
    }

    Map<SinkPartition, Long> positions() {
        return committed.positions();
    }

    void commit(@Nullable DataFile file, Map<SinkPartition, Long> moved) {
        Checkpoint next = committed.next(epoch, moved);
        String json = next.toJson();
        List<String> unused = new ArrayList<>();
        AppendFiles append =
                new BaseTable(new CheckedOperations(json), table.name(), _ -> {})
                        .newAppend()
                        .deleteWith(unused::add)
                        .set(property, json);
        if (file != null) {
            append.appendFile(file);
        }
        append.commit();
        committed = next;
        cleanUp(unused);
    }

    private void cleanUp(List<String> unused) {
        try {
            unused.forEach(table.io()::deleteFile);
            if (committed.sequence() % COMMITS_PER_EXPIRY == 0
                    && operations.current().propertyAsBoolean(EXPIRE_SNAPSHOTS, false)) {
                expireSnapshots();
            }
        } catch (RuntimeException e) {
            LOG.warn("Cannot remove old metadata of table {}: {}", table.name(), e.toString());
        }
    }

    /**
     * Expires snapshots by their age, and younger ones too if the metadata would grow too large.
     */
    private void expireSnapshots() {
        TableMetadata metadata = operations.current();
        ExpireSnapshots expiry = table.expireSnapshots();
        long maxAgeMillis =
                metadata.propertyAsLong(
                        TableProperties.MAX_SNAPSHOT_AGE_MS,
                        TableProperties.MAX_SNAPSHOT_AGE_MS_DEFAULT);
        long bytes = 0;
        for (Snapshot snapshot : metadata.snapshots().reversed()) {
            bytes += SNAPSHOT_OVERHEAD_BYTES + String.valueOf(snapshot.summary()).length();
            if (bytes > MAX_SNAPSHOT_BYTES) {
                expiry.expireOlderThan(
                        Math.max(
                                snapshot.timestampMillis(),
                                metadata.lastUpdatedMillis() - maxAgeMillis));
                break;
            }
        }
        expiry.commit();
    }

    private Checkpoint readCheckpoint(TableMetadata metadata) {
        Checkpoint found = Checkpoint.read(metadata.properties(), property);
        if (found.epoch() > epoch) {
            throw new RefusedException(
                    Reason.FENCED_EPOCH,
                    "a newer task of this connector writes to table " + table.name());
        }
        return found;
    }

    /** Adds the check of the old checkpoint, and the new one, to each attempt of a commit. */
    private final class CheckedOperations implements TableOperations {
        private final String next;

        CheckedOperations(String next) {
            this.next = next;
        }

        @Override
        public void commit(TableMetadata base, TableMetadata updated) {
            if (!readCheckpoint(base).equals(committed)) {
                throw new IllegalStateException(
                        "the positions in the table have changed, and will be read again");
            }
            // A column that is added again has a new id, so readers would find no values for it.
            if (schema.columns().stream()
                    .anyMatch(it -> base.schema().findField(it.fieldId()) == null)) {
                throw new IllegalStateException(
                        "a column was dropped, so the table's schema will be read again");
            }
            operations.commit(
                    base,
                    TableMetadata.buildFrom(updated).setProperties(Map.of(property, next)).build());
        }

        @Override
        public TableMetadata current() {
            return operations.current();
        }

        @Override
        public TableMetadata refresh() {
            return operations.refresh();
        }

        @Override
        public FileIO io() {
            return operations.io();
        }

        @Override
        public String metadataFileLocation(String name) {
            return operations.metadataFileLocation(name);
        }

        @Override
        public LocationProvider locationProvider() {
            return operations.locationProvider();
        }
    }
}
