// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerCall;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.move.MoveProgress;
import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;

import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The requests of {@link FrameKind#STORAGE}. Requests and responses are JSON. */
final class StorageProtocol {
    static final PeerCall<StorageRequest, StorageResponse> CALL =
            PeerCall.json(FrameKind.STORAGE, StorageRequest.class, StorageResponse.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_POLLS = 40;

    /**
     * Asks for the progress of a topic's move to an engine or, without a topic, for a topic that
     * needs the engine.
     *
     * @param version the version of the metadata that the answer must reflect
     */
    record StorageRequest(long version, String engine, @Nullable UUID topic) {}

    /**
     * A member's answer.
     *
     * @param behind true if the member lacks that version, and has no other answer
     * @param user the name of a topic that needs the engine, or null
     */
    record StorageResponse(boolean behind, MoveProgress progress, @Nullable String user) {}

    private StorageProtocol() {}

    /** Answers the active node. Blocks for a limited time until this node has its metadata. */
    static StorageResponse respond(Metadata metadata, LogHost logs, StorageRequest request) {
        for (int i = 0; i < MAX_POLLS && metadata.image().version() < request.version(); i++) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return answer(metadata.image(), logs, request);
    }

    private static StorageResponse answer(
            MetadataImage image, LogHost logs, StorageRequest request) {
        String engine = request.engine();
        if (image.version() < request.version()) {
            return new StorageResponse(true, MoveProgress.COMPLETE, null);
        }
        if (request.topic() != null) {
            TopicEntry topic = image.topic(new TopicId(request.topic()));
            return new StorageResponse(
                    false,
                    topic == null
                            ? MoveProgress.COMPLETE
                            : logs.moveProgress(topic.logIds(), engine),
                    null);
        }
        String user =
                everStoredBy(image, engine)
                        .filter(it -> it.logIds().stream().anyMatch(id -> logs.mayNeed(id, engine)))
                        .map(TopicEntry::name)
                        .findFirst()
                        .orElse(null);
        return new StorageResponse(false, MoveProgress.COMPLETE, user);
    }

    /** Returns the topics that have, or once had, the given engine. */
    static Stream<TopicEntry> everStoredBy(MetadataImage image, String engine) {
        return image.topics().values().stream()
                .filter(
                        topic ->
                                topic.generations().stream()
                                        .anyMatch(it -> it.engine().equals(engine)));
    }
}
