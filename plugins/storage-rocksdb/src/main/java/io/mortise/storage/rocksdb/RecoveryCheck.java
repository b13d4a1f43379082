// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides whether a database may be opened for writing.
 *
 * <p>RocksDB replays its write-ahead log up to the first bad record, and then deletes the log. That
 * is right for a torn tail, but after damage it loses acknowledged records, whose offsets are then
 * assigned again. Its stricter modes cannot tell the two apart either: a power loss can leave
 * intact records after a bad one, and a damaged length looks like the end of the file. So the log
 * is first replayed read-only, and the result is compared with the {@link ForceMark}.
 */
final class RecoveryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryCheck.class);

    private RecoveryCheck() {}

    /**
     * Checks a database that is not open, without changing it.
     *
     * @throws IOException if opening would lose forced writes, and no operator has accepted that
     */
    static void run(DatabaseFiles files, ForceMark mark) throws IOException, RocksDBException {
        String loss = findLoss(files, mark.sequence());
        if (loss != null) {
            if (!files.isLossAccepted()) {
                throw new IOException(
                        ("RocksDB in %s is damaged: %s. Its files are unchanged, and its topics are"
                             + " unavailable. Restore a backup; or, to give up all writes after the"
                             + " damage and assign their offsets again, create the file %s and"
                             + " restart the broker")
                                .formatted(files.database(), loss, files.acceptLossFile()));
            }
            Path copy = files.copyWriteAheadLog();
            mark.reset();
            LOG.error(
                    "RocksDB in {} is damaged: {}. An operator has accepted the loss, so offsets"
                            + " will be assigned again. The write-ahead log is kept in {}",
                    files.database(),
                    loss,
                    copy);
        }
        files.clearLossAccepted();
    }

    /** Describes what opening would lose, or returns null if that is at most a torn tail. */
    private static @Nullable String findLoss(DatabaseFiles files, long forced)
            throws IOException, RocksDBException {
        if (!files.hasDatabase()) {
            return forced > 0 ? "its file CURRENT is missing" : null;
        }
        String path = files.database();
        Replay strict = tryReplay(path, WALRecoveryMode.AbsoluteConsistency);
        long recovered =
                strict.damage() == null
                        ? strict.sequence()
                        : replay(path, WALRecoveryMode.PointInTimeRecovery);
        String log = "its write-ahead log " + files.writeAheadLog();
        if (recovered < forced) {
            return "%s is readable up to write %d, but was forced to disk up to write %d"
                    .formatted(log, recovered, forced);
        }
        if (strict.damage() != null) {
            // Without a mark, only an incomplete last record is known to be a torn tail.
            if (forced == ForceMark.UNKNOWN
                    && tryReplay(path, WALRecoveryMode.TolerateCorruptedTailRecords).damage()
                            != null) {
                return log + " has a bad record (" + strict.damage() + ")";
            }
            LOG.warn(
                    "RocksDB in {}: discarding the torn tail of {} after write {}, which is not"
                            + " known to have been forced to disk: {}",
                    path,
                    log,
                    recovered,
                    strict.damage());
        }
        return null;
    }

    /** The last sequence number of a replay, or the damage that made it fail. */
    private record Replay(long sequence, @Nullable String damage) {}

    private static Replay tryReplay(String path, WALRecoveryMode mode) throws RocksDBException {
        try {
            return new Replay(replay(path, mode), null);
        } catch (RocksDBException cause) {
            return new Replay(-1, RocksEngine.requireDamage(cause));
        }
    }

    /** Replays the write-ahead log in memory, and returns the last sequence number. */
    private static long replay(String path, WALRecoveryMode mode) throws RocksDBException {
        try (var listing = new Options();
                var options = new DBOptions();
                var family = new ColumnFamilyOptions()) {
            options.setWalRecoveryMode(mode)
                    .setMaxOpenFiles(Database.MAX_OPEN_FILES)
                    .setMaxFileOpeningThreads(1);
            List<ColumnFamilyDescriptor> families =
                    RocksDB.listColumnFamilies(listing, path).stream()
                            .map(name -> new ColumnFamilyDescriptor(name, family))
                            .toList();
            if (families.isEmpty()) {
                throw new RocksDBException("its file CURRENT or MANIFEST is unreadable");
            }
            // Closing the database also closes the handles of its column families.
            try (var rocks = RocksDB.openReadOnly(options, path, families, new ArrayList<>())) {
                return rocks.getLatestSequenceNumber();
            }
        }
    }
}
