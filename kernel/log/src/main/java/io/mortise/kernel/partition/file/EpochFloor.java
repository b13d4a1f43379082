// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.file;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.spi.runtime.FileLayer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Ensures that leader epochs never decrease, even if no data written under an epoch survived.
 * Clients permanently treat an epoch below one that they have seen as stale.
 *
 * <p>A single file (magic {@code MPEF}, one int) stores the highest epoch under which this node has
 * led any partition, so a start costs one write instead of one per partition. This leaves gaps
 * between epochs, which Kafka allows. The value cannot be recovered from anywhere else, so there
 * are two copies of the file, and both are written before an epoch is used.
 *
 * <p>If one copy is damaged and the other is damaged or missing, no partition becomes leader until
 * an operator intervenes. Continuing from the epochs in the logs would be wrong: a partition may
 * have led under later epochs without keeping any data from them, and no increment is known to be
 * large enough. A node that has lost both files may start below the epochs that clients have seen.
 *
 * <p>Thread-safe; may block.
 */
public final class EpochFloor {
    private static final Logger LOG = LoggerFactory.getLogger(EpochFloor.class);
    private static final int MAGIC = 0x4D504546;
    private static final int VERSION = 1;

    private final SmallFile file;
    private final SmallFile copy;
    private int highest = -1;
    private int floor = -1;

    private boolean refused;

    /**
     * Creates an instance that reads its files on first use.
     *
     * @param files the partition state folder
     */
    public EpochFloor(FileLayer files) {
        this.file = new SmallFile(files, "", "epoch", MAGIC, VERSION);
        this.copy = new SmallFile(files, "", "epoch.copy", MAGIC, VERSION);
    }

    /**
     * Returns an epoch of at least {@code least} that no earlier process has used. The epoch is
     * durably recorded when this method returns.
     *
     * @throws IOException if the files are damaged, have a newer version, or cannot be read or
     *     written
     */
    public synchronized int reserveAtLeast(int least) throws IOException {
        if (floor < 0) {
            highest = stored();
            floor = highest + 1;
        }
        int epoch = Math.max(least, floor);
        if (epoch > highest) {
            write(epoch);
        }
        return epoch;
    }

    private int stored() throws IOException {
        int first = epoch(file);
        int second = epoch(copy);
        boolean damaged = (first < 0 && file.exists()) || (second < 0 && copy.exists());
        if (damaged && first < 0 && second < 0) {
            throw lost();
        }
        if (damaged) {
            LOG.warn(
                    "One of the leader epoch files {} and {} is damaged; using the intact copy and"
                            + " rewriting both",
                    file.path(),
                    copy.path());
        }
        return Math.max(first, second);
    }

    private static int epoch(SmallFile from) throws IOException {
        ByteBuffer stored = from.read();
        return stored == null || stored.remaining() != Integer.BYTES ? -1 : stored.getInt();
    }

    /**
     * Returns the error for lost epoch files, and logs it once. The epochs in the logs are not a
     * safe substitute, because a partition may have led under later epochs without keeping data.
     */
    private IOException lost() {
        String message =
                file.path()
                        + " and "
                        + copy.path()
                        + " (below partitions/ of the data directory) are damaged or missing, so"
                        + " the leader epochs that clients have seen are unknown and no partition"
                        + " can become leader. Restore one of the two from a backup taken since the"
                        + " last start. If there is none, stop this broker and every Kafka client,"
                        + " delete both files and start again: epochs then continue from those in"
                        + " the logs, and no message is lost";
        if (!refused) {
            refused = true;
            LOG.error(message);
        }
        return new IOException(message);
    }

    /**
     * Writes the two copies one after the other. A crash in between leaves at least one intact, and
     * the new epoch has not been used at that point.
     */
    private void write(int epoch) throws IOException {
        byte[] body = ByteBuffer.allocate(Integer.BYTES).putInt(epoch).array();
        file.write(body);
        copy.write(body);
        highest = epoch;
    }
}
