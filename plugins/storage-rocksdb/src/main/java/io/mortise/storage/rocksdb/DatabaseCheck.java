// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.StorageProblem;

import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * One check of all batches and tables. It works in steps, between which the database can be closed
 * or reopened. Not thread-safe.
 */
final class DatabaseCheck {
    private static final int STEP_BYTES = 16 << 20;
    private static final int MAX_DAMAGED_RANGES = 10_000;
    private static final long DONE = -1;
    private static final String REMEDY =
            "Check the disk, and restore a backup or copy the intact records elsewhere: RocksDB"
                    + " cannot merge a damaged table";

    private final RocksEngine engine;
    private final List<StorageProblem> problems = new ArrayList<>();

    @FunctionalInterface
    private interface Step<T> {
        T apply(Database database) throws RocksDBException;
    }

    DatabaseCheck(RocksEngine engine) {
        this.engine = engine;
    }

    List<StorageProblem> run(Collection<LogEntry> logs) throws IOException {
        for (LogEntry log : logs) {
            for (long offset = 0; offset != DONE; ) {
                long from = offset;
                offset = step(database -> checkBatches(database, log, from));
            }
        }
        for (String table : step(DatabaseCheck::tables)) {
            checkTable(table);
        }
        return problems;
    }

    private <T> T step(Step<T> step) throws IOException {
        Database database = engine.enterReopening();
        try {
            return step.apply(database);
        } catch (RocksDBException cause) {
            throw unreadable(cause);
        } finally {
            engine.leave();
        }
    }

    private static IOException unreadable(RocksDBException cause) {
        return new IOException("RocksDB in 'db' cannot be read: " + cause.getMessage(), cause);
    }

    /** Checks a part of a log, and returns the offset at which to continue, or {@link #DONE}. */
    private long checkBatches(Database database, LogEntry log, long offset)
            throws RocksDBException {
        LogBounds bounds = log.bounds;
        if (bounds == null || problems.size() >= MAX_DAMAGED_RANGES) {
            return DONE;
        }
        long from = Math.max(offset, bounds.start());
        try (var cursor =
                new BatchCursor(
                        database,
                        log.id,
                        bounds.number(),
                        from,
                        BatchCursor.endOffset(database, bounds))) {
            for (long bytes = 0; bytes < STEP_BYTES; ) {
                byte[] batch = cursor.next();
                if (batch == null) {
                    return DONE;
                }
                bytes += batch.length;
            }
            return cursor.position();
        } catch (CorruptLogException damaged) {
            problems.add(
                    new StorageProblem(
                            log.id,
                            damaged.file(),
                            damaged.offset(),
                            damaged.nextOffset(),
                            "the records fail their checksum",
                            REMEDY));
            return damaged.nextOffset();
        } catch (RocksDBException cause) {
            String file = BatchCursor.fileIn(RocksEngine.requireDamage(cause));
            problems.add(
                    new StorageProblem(
                            log.id, file, -1, -1, "the end of the log is unreadable", REMEDY));
            return DONE;
        }
    }

    private static List<String> tables(Database database) {
        return database.rocks.getLiveFilesMetaData().stream()
                .map(table -> table.path() + table.fileName())
                .toList();
    }

    /** Finds damage outside the batches, and damage that the block cache still hides. */
    private void checkTable(String path) throws IOException {
        String file = BatchCursor.fileIn(path);
        if (problems.stream().anyMatch(problem -> problem.file().equals(file))) {
            return;
        }
        try (var options = new Options();
                var reader = new SstFileReader(options)) {
            reader.open(path);
            reader.verifyChecksum();
        } catch (RocksDBException cause) {
            if (!step(DatabaseCheck::tables).contains(path)) {
                return; // a compaction has deleted the table
            }
            if (!RocksEngine.corrupt(cause)) {
                throw unreadable(cause);
            }
            problems.add(
                    new StorageProblem(
                            null, file, -1, -1, "a block of the table fails its checksum", REMEDY));
        }
    }
}
