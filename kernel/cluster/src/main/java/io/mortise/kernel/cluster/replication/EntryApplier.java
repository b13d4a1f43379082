// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies committed entries to the metadata and the replicas. One thread at a time applies, and any
 * thread may read the progress.
 *
 * <p>A leader's entries build on each other, but Raft may drop one and commit a later one, or
 * commit one in a later term of the same node. An entry therefore counts only if it was committed
 * in the term that it names and has the next sequence number. All nodes see the same log, so they
 * all skip the same entries, and each applies a prefix of what the leader proposed.
 *
 * <p>Entries after the checkpoint are applied again at each start. The metadata ignores those that
 * it has seen. A node whose metadata is behind the checkpoint does not join, so an unknown
 * partition has been deleted.
 */
final class EntryApplier implements Operations.Handler {
    enum Outcome {
        APPLIED,
        /** The entry is not the next one of its term, and has no effect. */
        SKIPPED,
        /** A log is not ready, and the same entry must be offered again. */
        WAITING
    }

    private final Replicas replicas;
    private final Set<Key> suspended;
    private final Consumer<byte[]> metadata;
    private volatile Progress progress;
    private volatile long appliedBytes;

    // Used only by the applying thread.
    private long term;
    private long nextSequence;
    private Set<MemberId> voters;

    /** The parts of a body that spans entries, or null if the last body is complete. */
    private @Nullable ByteBuffer parts;

    /** The position in the current body of the first operation that is not applied. */
    private int resumePosition;

    /**
     * Creates an applier that continues after a checkpoint.
     *
     * @param suspended the logs whose operations are skipped; see {@link WriteFailures}
     * @param metadata stores and applies a metadata entry, or throws
     */
    EntryApplier(
            Replicas replicas,
            Set<Key> suspended,
            Consumer<byte[]> metadata,
            Progress checkpointed) {
        this.replicas = replicas;
        this.suspended = suspended;
        this.metadata = metadata;
        this.progress = checkpointed;
        this.term = checkpointed.position().term();
        this.nextSequence = checkpointed.nextSequence();
        this.voters = checkpointed.voters();
    }

    /** Sets the voters that the progress names from the next entry on. */
    void votersCommitted(Set<MemberId> committed) {
        voters = committed;
    }

    Progress progress() {
        return progress;
    }

    /** Returns the total size of the bodies that this instance has applied. */
    long appliedBytes() {
        return appliedBytes;
    }

    /**
     * Applies an entry.
     *
     * @param part the entry after its header
     * @throws RuntimeException if this node cannot apply it
     */
    Outcome apply(Position position, EntryHeader header, ByteBuffer part) {
        if (position.term() > term) {
            term = position.term();
            nextSequence = 0;
            parts = null; // the previous leader did not finish this body
        }
        if (header.term() != term || header.sequence() != nextSequence) {
            return Outcome.SKIPPED;
        }
        ByteBuffer body = assemble(header, part);
        if (body != null) {
            if (!applyOperations(body)) {
                return Outcome.WAITING;
            }
            parts = null;
            long total = appliedBytes + header.bodyBytes();
            appliedBytes = total;
            long orderStamp = Math.max(progress.orderStamp(), header.orderStamp());
            progress = new Progress(position, nextSequence + 1, orderStamp, voters);
        }
        nextSequence++;
        return Outcome.APPLIED;
    }

    /** Returns the whole body, or null if more parts follow. */
    private @Nullable ByteBuffer assemble(EntryHeader header, ByteBuffer part) {
        if (part.remaining() == header.bodyBytes()) {
            return part.slice();
        }
        ByteBuffer body = parts == null ? ByteBuffer.allocate(header.bodyBytes()) : parts;
        parts = body;
        body.put(header.bodyPosition(), part, part.position(), part.remaining());
        return header.bodyPosition() + part.remaining() == header.bodyBytes() ? body : null;
    }

    private boolean applyOperations(ByteBuffer body) {
        body.position(resumePosition);
        while (body.hasRemaining()) {
            if (!Operations.applyNext(body, this)) {
                resumePosition = body.position();
                return false;
            }
        }
        resumePosition = 0;
        return true;
    }

    private @Nullable Replica find(Key key) {
        return suspended.contains(key) ? null : replicas.find(key);
    }

    @Override
    public boolean batches(Key key, ByteBuffer batches) {
        Replica replica = find(key);
        if (replica == null) {
            return true;
        }
        try {
            return replica.applyBatches(batches);
        } catch (IllegalStateException e) {
            throw new ReplicaMismatchException(replica.id(), String.valueOf(e.getMessage()));
        }
    }

    @Override
    public boolean metadata(byte[] entry) {
        metadata.accept(entry);
        return true;
    }

    @Override
    public boolean start(Key key, long offset) {
        Replica replica = find(key);
        return replica == null || replica.applyStart(offset);
    }

    @Override
    public boolean thinning(Key key, Range range, long[] needed) {
        Replica replica = find(key);
        return replica == null || replica.applyThinning(range, needed);
    }
}
