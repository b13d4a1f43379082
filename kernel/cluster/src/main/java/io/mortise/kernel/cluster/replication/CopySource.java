// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.replication.CopyProtocol.Response;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.CopyReader;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Answers the requests of a node that copies this one. Any role can serve them. Thread-safe. */
final class CopySource {
    private final Replicas replicas;
    private final Metadata metadata;
    private final Checkpointer checkpointer;
    private final int chunkBytes;

    /** A random number, so that the versions of different openings and nodes differ. */
    private final long firstVersion;

    CopySource(
            Replicas replicas,
            Metadata metadata,
            Checkpointer checkpointer,
            int chunkBytes,
            long firstVersion) {
        this.replicas = replicas;
        this.metadata = metadata;
        this.checkpointer = checkpointer;
        this.chunkBytes = chunkBytes;
        this.firstVersion = firstVersion;
    }

    /**
     * Returns the response to a request, which omits damaged records if this is the only voter. May
     * block.
     */
    byte[] respond(byte[] request, boolean onlyVoter) {
        try {
            return read(ByteBuffer.wrap(request), onlyVoter).encode();
        } catch (RefusedException e) {
            return CopyProtocol.refusal(e.refusal());
        } catch (IOException | IllegalStateException failedOrClosed) {
            return CopyProtocol.refusal(
                    new Refusal(
                            Reason.BUSY, "a log cannot be read: " + failedOrClosed.getMessage()));
        }
    }

    private Response read(ByteBuffer request, boolean onlyVoter) throws IOException {
        return switch (request.get()) {
            case CopyProtocol.CHECKPOINT ->
                    new Response(firstVersion, 0, ByteBuffer.wrap(checkpointer.written().encode()));
            // The version is read first, so the snapshot is at least as new.
            case CopyProtocol.METADATA ->
                    new Response(
                            firstVersion,
                            metadata.image().version(),
                            CopyProtocol.join(metadata.snapshotChunks()));
            case CopyProtocol.STATE -> response(reader(request).readState());
            case CopyProtocol.BATCHES ->
                    response(
                            reader(request)
                                    .readBatches(
                                            request.getLong(),
                                            request.getLong(),
                                            chunkBytes,
                                            onlyVoter));
            default ->
                    throw new RefusedException(
                            Reason.UNSUPPORTED, "it runs an older release, which lacks a request");
        };
    }

    private Response response(CopyReader.Chunk chunk) {
        return new Response(firstVersion + chunk.rewrites(), chunk.offset(), chunk.bytes());
    }

    private CopyReader reader(ByteBuffer request) {
        Key key = Operations.getKey(request);
        Replica replica = replicas.find(key);
        if (replica != null) {
            return replica.copyReader();
        }
        TopicEntry topic = metadata.image().topic(key.topic());
        throw topic != null && key.partition() < topic.partitions().size()
                ? new RefusedException(Reason.BUSY, "topic '" + topic.name() + "' is being opened")
                : new RefusedException(Reason.UNKNOWN_TOPIC, "it has no topic " + key.topic());
    }
}
