// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.replication.CopyProtocol.Response;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.lifecycle.CopyWriter;
import io.mortise.kernel.record.BatchStub;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.record.BatchHeader;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Copies one log from another node, one request at a time. Not thread-safe.
 *
 * <p>The local log is continued only with records that the source still has without exception. A
 * record that compaction has removed there may be a tombstone or an abort marker, whose older
 * records would stay alive here. At the first such gap, and if the source has deleted the next
 * offset, the log is rebuilt from the source's start offset and state file. Gaps are then harmless
 * for as long as the source has the version of the log to which that state file belongs.
 */
final class LogCopy implements AutoCloseable {
    /** The trusted version of a log that is continued. No response has it. */
    private static final long NO_VERSION = 0;

    private enum Phase {
        /** The source's log is read without storing it, before a damaged one is given up for it. */
        VERIFYING,
        DISCARDING,
        APPENDING
    }

    private final Key key;
    private final long checkpointedEnd;
    private final Function<byte[], Response> source;
    private final CopyWriter writer;
    private Phase phase;
    private long end;
    private long verifiedOffset = -1;
    private long trustedVersion = NO_VERSION;
    private boolean rebuilt;

    /**
     * Opens the local log.
     *
     * @param checkpointedEnd the offset that the log must reach
     * @param damaged true if the local log has records that cannot be read
     * @param source returns the response to a request, or throws a {@link RefusedException}
     */
    LogCopy(
            Replica replica,
            long checkpointedEnd,
            boolean damaged,
            Function<byte[], Response> source)
            throws IOException {
        this.key = Key.of(replica.id());
        this.checkpointedEnd = checkpointedEnd;
        this.end = checkpointedEnd;
        this.source = source;
        this.writer = replica.openForCopy();
        this.phase =
                writer.mustRebuild()
                        ? Phase.DISCARDING
                        : damaged ? Phase.VERIFYING : Phase.APPENDING;
    }

    /** Returns the offset up to which the local log has been copied. */
    long offset() {
        return phase == Phase.APPENDING ? writer.endOffset() : 0;
    }

    /** Returns true if none of the earlier local records remain. */
    boolean isRebuilt() {
        return rebuilt || writer.isInMemory();
    }

    /**
     * Takes the next step.
     *
     * @return true if the log is complete and durable
     * @throws RefusedException if the source has refused; the step may be repeated
     */
    boolean step() throws IOException {
        if (writer.isInMemory()) {
            return true;
        }
        if (phase == Phase.APPENDING && writer.endOffset() >= end) {
            writer.finish();
            return true;
        }
        try {
            switch (phase) {
                case VERIFYING -> verify();
                case DISCARDING -> discard();
                case APPENDING -> append();
            }
        } catch (RefusedException refused) {
            Reason reason = refused.refusal().reason();
            if (reason == Reason.OFFSET_OUT_OF_RANGE && phase == Phase.VERIFYING) {
                verifiedOffset = -1;
            } else if (reason == Reason.OFFSET_OUT_OF_RANGE) {
                phase = Phase.DISCARDING;
            } else if (reason == Reason.CORRUPT && phase == Phase.VERIFYING) {
                phase = Phase.APPENDING; // The local log may have what the source has lost.
                end = checkpointedEnd;
            } else {
                throw refused;
            }
        }
        return false;
    }

    private void verify() {
        if (verifiedOffset < 0) {
            verifiedOffset = readState().offset();
        } else if (verifiedOffset < end) {
            verifiedOffset =
                    source.apply(CopyProtocol.batchesRequest(key, verifiedOffset, end)).offset();
        } else {
            phase = Phase.DISCARDING;
        }
    }

    /** Reads the source's start offset and state file, which the copied log must also reach. */
    private Response readState() {
        Response state = source.apply(CopyProtocol.stateRequest(key));
        end = Math.max(checkpointedEnd, CopyWriter.offsetOfState(state.bytes()));
        return state;
    }

    private void discard() throws IOException {
        Response state = readState();
        writer.discard(state.offset(), state.bytes());
        trustedVersion = state.version();
        rebuilt = true;
        phase = Phase.APPENDING;
    }

    private void append() throws IOException {
        long offset = writer.endOffset();
        Response batches = source.apply(CopyProtocol.batchesRequest(key, offset, end));
        if (batches.version() == trustedVersion
                || hasAllRecords(batches.bytes(), offset, batches.offset())) {
            writer.append(batches.bytes(), batches.offset());
        } else {
            phase = Phase.DISCARDING;
        }
    }

    private static boolean hasAllRecords(ByteBuffer batches, long from, long to) {
        long next = from;
        for (int at = batches.position();
                at < batches.limit();
                at += BatchHeader.sizeInBytes(batches, at)) {
            if (BatchHeader.baseOffset(batches, at) != next) {
                return false;
            }
            next +=
                    BatchStub.isStub(batches, at)
                            ? BatchStub.read(batches, at).recordCount()
                            : BatchHeader.recordCount(batches, at);
        }
        return next == to;
    }

    /** Completes the copy of a partition that was created after the source's last metadata. */
    void finishWithoutSource() throws IOException {
        if (phase != Phase.APPENDING || rebuilt) {
            writer.discard(0, ByteBuffer.allocate(0));
            rebuilt = true;
        }
        writer.finish();
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }
}
