// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;

/**
 * An ordered key-value store for indexes that can be rebuilt from a log. Keys are compared as
 * unsigned bytes and are never empty. Methods may be called from any thread, and a write is visible
 * to every read that starts after the write has returned.
 *
 * <p>Writes are not forced to disk. After a crash, a persistent space contains the result of some
 * prefix of the writes, and each batch is applied completely or not at all. An index should
 * therefore store the log offset that it has reached in the same batch as its changes, and resume
 * from that offset.
 */
@ConsumerType
public interface KeyValueSpace extends AutoCloseable {
    /** Returns a copy of the key's value, or null if the key does not exist. */
    byte @Nullable [] get(byte[] key) throws IOException;

    /**
     * Applies a batch atomically, with respect to both readers and crashes. The batch is borrowed
     * for the duration of the call.
     */
    void write(KeyValueBatch batch) throws IOException;

    /** Returns a snapshot that is not affected by later writes. The caller must close it. */
    Snapshot snapshot() throws IOException;

    /** Closes the space and its snapshots. The content is kept. */
    @Override
    void close() throws IOException;

    /** A point-in-time view of the space. It must be used by one thread at a time. */
    @ConsumerType
    interface Snapshot extends AutoCloseable {
        /** Returns a copy of the key's value, or null if the key does not exist. */
        byte @Nullable [] get(byte[] key) throws IOException;

        /**
         * Scans a range of keys in ascending order.
         *
         * @param from the lower bound, inclusive, or an empty array to start at the first key
         * @param to the upper bound, exclusive, or null for no bound
         * @return a cursor that is positioned before the first key. It is valid until it or the
         *     snapshot is closed
         */
        Cursor scan(byte[] from, byte @Nullable [] to) throws IOException;

        @Override
        void close();
    }

    /** A position in a scan. It must be used by one thread at a time. */
    @ConsumerType
    interface Cursor extends AutoCloseable {
        /**
         * Advances to the next key. Returns false at the end of the scan and on every later call.
         */
        boolean next() throws IOException;

        /** Returns a copy of the key to which {@link #next} advanced. */
        byte[] key() throws IOException;

        /** Returns a copy of the current key's value. */
        byte[] value() throws IOException;

        @Override
        void close();
    }
}
