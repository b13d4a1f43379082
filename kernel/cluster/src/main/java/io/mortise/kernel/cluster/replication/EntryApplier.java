// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.MemberId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Passes the operations of entries to a handler. One thread at a time applies, and any thread may
 * read the progress.
 *
 * <p>A leader's entries build on each other, but Raft may drop one and commit a later one, or
 * commit one in a later term of the same node. An entry therefore counts only if it was committed
 * in the term that it names and has the next sequence number. All nodes see the same log, so they
 * all skip the same entries, and each applies a prefix of what the leader proposed.
 */
final class EntryApplier {
    enum Outcome {
        APPLIED,
        /** The entry is not the next one of its term, and has no effect. */
        SKIPPED,
        /** A log is not ready, and the same entry must be offered again. */
        WAITING
    }

    private final Operations.Handler handler;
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

    /** Creates an applier that continues after a checkpoint. */
    EntryApplier(Operations.Handler handler, Progress checkpointed) {
        this.handler = handler;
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
            if (!Operations.applyNext(body, handler)) {
                resumePosition = body.position();
                return false;
            }
        }
        resumePosition = 0;
        return true;
    }
}
