// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.StorageProtocol.StorageRequest;
import io.mortise.kernel.cluster.StorageProtocol.StorageResponse;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.replication.Replicator.Role;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.move.MoveProgress;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Asks the other members which engines store their replicas. Each member changes engines and moves
 * records by itself, so the active node's logs say nothing about theirs. Thread-safe; may block.
 */
public final class MemberStorage {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ClusterNode node;
    private final Metadata metadata;

    public MemberStorage(ClusterNode node) {
        this.node = node;
        this.metadata = node.replicator().metadata();
    }

    /** Returns how far each other member has moved a topic to an engine, by node id. */
    public Map<Integer, MoveProgress> progress(Topic topic, String engine) {
        Map<Integer, MoveProgress> all = new TreeMap<>();
        for (PeerStatus peer : node.peers()) {
            MoveProgress progress;
            try {
                progress = ask(peer, engine, topic.id().uuid()).progress();
            } catch (IOException unknown) {
                progress =
                        MoveProgress.unknown(topic.partitionCount(), "it " + unknown.getMessage());
            }
            all.put(peer.nodeId(), progress);
        }
        return all;
    }

    /**
     * Describes each other member that needs an engine, or cannot say that it does not. Only the
     * active node asks.
     */
    public List<String> users(String engine) {
        TopicEntry former =
                StorageProtocol.everStoredBy(metadata.image(), engine).findFirst().orElse(null);
        if (former == null || node.replicator().role() != Role.ACTIVE) {
            return List.of();
        }
        List<String> users = new ArrayList<>();
        for (PeerStatus peer : node.peersAndStandbys()) {
            try {
                String topic = ask(peer, engine, null).user();
                if (topic != null) {
                    users.add("topic '%s' on node %d".formatted(topic, peer.nodeId()));
                }
            } catch (IOException unknown) {
                users.add(
                        "possibly topic '%s' on node %d, which %s"
                                .formatted(former.name(), peer.nodeId(), unknown.getMessage()));
            }
        }
        return users;
    }

    /** The message of the exception continues a sentence about the member. */
    private StorageResponse ask(PeerStatus peer, String engine, @Nullable UUID topic)
            throws IOException {
        Member member = node.members().roster().find(peer.nodeId());
        if (member == null || !peer.reachable()) {
            throw new IOException("is unreachable");
        }
        PeerClient client = node.link().client(member.host(), member.port() + 1, TIMEOUT);
        StorageResponse response;
        try {
            response =
                    client.await(
                            StorageProtocol.CALL,
                            new StorageRequest(metadata.image().version(), engine, topic));
        } catch (IOException failed) {
            throw new IOException("does not answer (" + failed.getMessage() + ")", failed);
        } finally {
            client.disconnect();
        }
        if (response.behind()) {
            throw new IOException("has not caught up");
        }
        return response;
    }
}
