// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.shade.org.apache.pulsar.client.impl.MessageImpl;
import org.apache.pulsar.shade.org.apache.pulsar.common.api.proto.MessageMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.BiConsumer;

/**
 * Tracks a source's progress in one partition: skips redelivered messages, joins chunks, and
 * decides how far to acknowledge. Not thread-safe.
 *
 * <p>The chunks of several producers interleave, and a message has the position of its last chunk.
 * So the committed position can lie after the first chunks of other messages. Acknowledgements are
 * cumulative, and therefore stop before the first chunk of any uncommitted message. After a
 * restart, Pulsar redelivers from there, and messages that end at or before the committed position
 * are skipped.
 *
 * <p>Pulsar's client can join chunks too, but it does not expose incomplete messages, and drops
 * them at its limits without reporting it.
 */
final class PartitionCursor {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionCursor.class);
    private static final int MAX_RECENTLY_ENDED = 1_000;

    private final String partition;
    private final boolean persistent;
    private final long maxChunkBytes;
    private final BiConsumer<String, MessageId> onLoss;

    /** The incomplete messages, by the UUID that their chunks share. */
    private final Map<String, ChunkedMessage> incomplete = new HashMap<>();

    /** The UUIDs of the latest chunked messages, to tell a repeated last chunk from a loss. */
    private final SequencedSet<String> recentlyEnded = new LinkedHashSet<>();

    private final List<Span> uncommitted = new ArrayList<>();
    private @Nullable MessageId received;
    private @Nullable MessageId committed;
    private @Nullable MessageId acknowledged;
    private long lastPublishMillis;

    /** The ids that enclose the chunks of a complete message. */
    private record Span(@Nullable MessageId predecessor, MessageId last) {}

    /** The value of a complete message, which is null for a tombstone. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Payload(byte @Nullable [] value) {}

    /**
     * Creates a cursor for a new consumer.
     *
     * @param committed the stored position, or null if there is none
     * @param onLoss receives a description and the id of each message that cannot be joined
     */
    PartitionCursor(
            String partition,
            @Nullable MessageId committed,
            long maxChunkBytes,
            BiConsumer<String, MessageId> onLoss) {
        this.partition = partition;
        this.persistent = !Connection.isNonPersistent(partition);
        this.committed = committed;
        this.maxChunkBytes = maxChunkBytes;
        this.onLoss = onLoss;
    }

    /** Returns the payload to deliver, or null if a message or chunk completes no new message. */
    @Nullable Payload accept(Message<byte[]> message, long nowNanos) {
        MessageId id = message.getMessageId();
        MessageId predecessor = received;
        if (isAtOrBefore(id, predecessor)) {
            return null;
        }
        received = id;
        lastPublishMillis = message.getPublishTime();
        MessageMetadata metadata = ((MessageImpl<?>) message).getMessageBuilder();
        if (!metadata.hasNumChunksFromMsg() || metadata.getNumChunksFromMsg() <= 1) {
            return isAtOrBefore(id, committed) ? null : new Payload(message.getValue());
        }
        if (metadata.getChunkId() == 0) {
            incomplete.put(metadata.getUuid(), new ChunkedMessage(predecessor, lastPublishMillis));
            recentlyEnded.remove(metadata.getUuid());
        }
        ChunkedMessage chunks = incomplete.get(metadata.getUuid());
        if (chunks != null) {
            chunks.add(metadata.getChunkId(), message.getData(), nowNanos);
        }
        return metadata.getChunkId() == metadata.getNumChunksFromMsg() - 1
                ? complete(id, metadata)
                : null;
    }

    private @Nullable Payload complete(MessageId id, MessageMetadata metadata) {
        ChunkedMessage chunks = incomplete.remove(metadata.getUuid());
        boolean repeated = !recentlyEnded.add(metadata.getUuid());
        if (recentlyEnded.size() > MAX_RECENTLY_ENDED) {
            recentlyEnded.removeFirst();
        }
        if (repeated || isAtOrBefore(id, committed)) {
            return null;
        }
        String name = "message " + id + " of " + partition;
        if (chunks == null || chunks.chunkCount() < metadata.getNumChunksFromMsg()) {
            onLoss.accept(name + " lacks some of its chunks", id);
            return null;
        }
        if (metadata.getUncompressedSize() > maxChunkBytes) {
            throw overLimit(name, metadata.getUncompressedSize(), maxChunkBytes);
        }
        try {
            var payload = new Payload(chunks.value(metadata));
            if (persistent) {
                uncommitted.add(new Span(chunks.predecessor(), id));
            }
            return payload;
        } catch (IOException e) {
            onLoss.accept(name + " cannot be decompressed: " + e.getMessage(), id);
            return null;
        }
    }

    static RefusedException overLimit(String what, long bytes, long maxBytes) {
        return new RefusedException(
                Reason.INVALID_CONFIG,
                "%d bytes are needed for %s, but %s is %d; raise it"
                        .formatted(bytes, what, PulsarSource.MAX_CHUNK_BYTES, maxBytes));
    }

    private boolean isAtOrBefore(MessageId id, @Nullable MessageId bound) {
        return persistent && bound != null && id.compareTo(bound) <= 0;
    }

    /** Returns the memory that incomplete messages occupy. */
    long heldBytes() {
        return incomplete.values().stream().mapToLong(ChunkedMessage::heldBytes).sum();
    }

    /**
     * Discards the chunks of producers that failed in the middle of a message, which would block
     * acknowledgements forever. If a last chunk still arrives, it is reported as a loss.
     */
    void discardAbandoned(long idleSinceNanos) {
        int before = incomplete.size();
        if (incomplete.values().removeIf(it -> it.isAbandoned(lastPublishMillis, idleSinceNanos))) {
            LOG.warn(
                    "Discarded {} chunked messages of {} that their producers did not finish",
                    before - incomplete.size(),
                    partition);
        }
    }

    void onCommit(MessageId id) {
        committed = id;
        uncommitted.removeIf(it -> isAtOrBefore(it.last(), id));
    }

    /**
     * Returns the id to acknowledge cumulatively, or null if it has not advanced since the last
     * call.
     */
    @Nullable MessageId nextAcknowledgement() {
        MessageId safe = earlier(committed, received);
        for (ChunkedMessage message : incomplete.values()) {
            safe = earlier(safe, message.predecessor());
        }
        for (Span span : uncommitted) {
            safe = earlier(safe, span.predecessor());
        }
        if (!persistent || safe == null || isAtOrBefore(safe, acknowledged)) {
            return null;
        }
        acknowledged = safe;
        return safe;
    }

    /** Returns the earlier id. Null precedes all ids. */
    private static @Nullable MessageId earlier(@Nullable MessageId one, @Nullable MessageId other) {
        if (one == null || other == null) {
            return null;
        }
        return one.compareTo(other) <= 0 ? one : other;
    }
}
