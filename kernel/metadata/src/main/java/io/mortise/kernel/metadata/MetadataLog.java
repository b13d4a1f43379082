// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.spi.broker.MetadataQuorum;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The log that stores metadata, also called the carrier. Any node may propose an entry. It is
 * committed once and applied to every node's {@link StateMachine} in the same order. The log does
 * not interpret entries.
 */
public interface MetadataLog extends AutoCloseable {
    /**
     * Restores {@code machine} from the snapshot and the entries after it, then keeps applying
     * committed entries to it. Called once, before any other method. May block.
     *
     * @throws IOException if a file is unreadable, corrupt or in a newer format; the message names
     *     the file, the version found and the version supported
     */
    void start(StateMachine machine) throws IOException;

    /**
     * Proposes an entry. May block (a local log writes and forces before it returns), so never call
     * it on an event loop.
     *
     * @param entry the entry, of which the log takes ownership
     * @return a stage that completes when the entry is committed, or fails with {@link
     *     io.mortise.spi.Reason#METADATA_UNAVAILABLE}, in which case the entry may or may not be
     *     applied later
     */
    CompletionStage<Void> propose(byte[] entry);

    /** Called in place of {@link #propose} if the commands change nothing in an image's version. */
    default void nothingToPropose(long version) {}

    /**
     * Writes a snapshot and drops the entries that it covers. May block. Implementations also take
     * snapshots automatically.
     */
    void snapshot() throws IOException;

    /** Returns this node's view of the replication group, or null if there is none. Thread-safe. */
    default @Nullable MetadataQuorum quorum() {
        return null;
    }

    /** Stops applying entries. Committed entries remain stored. */
    @Override
    void close() throws IOException;

    /** Receives committed entries. Calls come one at a time, on a thread that the log chooses. */
    interface StateMachine {
        /** Replaces the state with a result of {@link #snapshot} from this or another node. */
        void restore(List<byte[]> snapshot);

        /** Applies a committed entry. */
        void apply(byte[] entry);

        /**
         * Reports a proposal that another node has committed in an entry of its own.
         *
         * @param stale true if it was not committed, because the image had changed
         */
        default void forwarded(String proposal, boolean stale) {}

        /**
         * Returns the state after all applied entries, in chunks of any number and size.
         *
         * @throws IOException if an entry could not be applied, so that the state is incomplete
         */
        List<byte[]> snapshot() throws IOException;
    }

    /** Returns true if the members of a cluster, whose releases may differ, share this log. */
    default boolean isOfClusterMember() {
        return false;
    }
}
