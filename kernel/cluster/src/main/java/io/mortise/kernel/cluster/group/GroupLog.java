// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.group;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * One member's view of the log of a Raft group. The log does not interpret entries. An instance
 * serves at most one leadership: after {@link Listener#ended}, its owner closes it and opens a new
 * one.
 */
public interface GroupLog extends AutoCloseable {
    /** The term and index of an entry. */
    record Position(long term, long index) {
        /** The position before the first entry. */
        public static final Position NONE = new Position(0, -1);
    }

    /** Receives the entries and the events of the group. No method may wait for the group. */
    interface Listener {
        /**
         * Applies a committed entry. Entries arrive in order and one at a time. Indexes have gaps
         * where the group has stored entries of its own.
         *
         * @param entry borrowed for the duration of the call
         * @return false if the entry must be offered again after a short while
         */
        boolean apply(Position position, ByteBuffer entry);

        /** Called between the entries with the voters that are committed from there on. */
        default void votersCommitted(Set<MemberId> voters) {
            // Only a listener that writes checkpoints needs them.
        }

        /** Called on any thread when {@link GroupLog#status} may name another leader, or none. */
        default void leaderChanged() {
            // Only a listener that passes clients to the leader needs it.
        }

        /** Called when this member is the leader and has applied all entries of earlier terms. */
        void elected(long term);

        /**
         * Called when this member has lost the leadership that {@link #elected} reported, or its
         * log has failed. May be called more than once, and on any thread.
         */
        void ended(String why);

        /**
         * Called when the leader has purged entries that this member lacks. May be called more than
         * once, and on any thread.
         */
        void behind(String why);
    }

    /**
     * Prepares {@link #start} at a committed position that this member has reached by a copy. If
     * its log does not have that entry, all its entries are older or were never committed, and are
     * deleted. Its term and vote remain. May block, and may be repeated.
     */
    void skipTo(Position copied) throws IOException;

    /**
     * Joins the group. A member that is not a voter waits until the leader adds it. May block.
     *
     * @param applied the last entry that the listener does not need
     * @param voters the voters at that entry, or empty for the founders
     * @throws LogGapException if the log lacks entries that follow {@code applied}
     * @throws LogLostException if the member must not vote again
     */
    void start(Position applied, Set<MemberId> voters, Listener listener) throws IOException;

    /** Returns the latest voters in this member's log. Thread-safe; does not block. */
    Voters voters();

    /**
     * Adds or removes one voter other than this member, which must be the leader. A new voter must
     * have been started at a checkpoint.
     *
     * @return a stage that fails if the voters are not the expected ones, or if the outcome is
     *     unknown
     */
    CompletionStage<Void> changeVoters(Set<MemberId> expected, Set<MemberId> next);

    /**
     * Proposes an entry. One thread at a time calls this, after {@link Listener#elected}. The entry
     * may be lost, and a later one may commit without it or in a later term; the leadership then
     * ends.
     *
     * @param entry taken by the log; at most {@link #MAX_ENTRY_BYTES} long
     */
    void propose(byte[] entry);

    /** The maximum size of an entry. */
    int MAX_ENTRY_BYTES = 3 << 20;

    /** Returns the position of this member's last entry, committed or not. Thread-safe. */
    Position lastPosition() throws IOException;

    /**
     * Passes the proposed entries from one index to another (inclusive) to a reader, committed or
     * not. The reader may keep them. Thread-safe; may block.
     *
     * @throws IOException if this member does not have one of them
     */
    void read(long from, long to, BiConsumer<Position, ByteBuffer> reader) throws IOException;

    /**
     * Allows the log to delete the entries up to a checkpoint. It keeps those that another member
     * may still need, as far as its size limit allows.
     */
    void purge(Position checkpoint) throws IOException;

    /**
     * Hands the leadership to the most up-to-date member, and blocks until that has an outcome.
     * Does nothing unless this member is the leader.
     *
     * @param preferred the node ids that are asked before all others
     */
    void transferLeadership(Set<Integer> preferred);

    /** Returns this member's view of the group. Thread-safe; does not block. */
    GroupStatus status();

    /** Returns the state of this member's files. Thread-safe; does not block. */
    LocalLogStatus localStatus();

    /**
     * Returns true if a majority has followed this member so recently that no other one can have
     * been elected, except by {@link #transferLeadership}. Thread-safe; does not block.
     */
    boolean hasLease();

    /** Leaves the group. The listener is not called after this method has returned. */
    @Override
    void close() throws IOException;
}
