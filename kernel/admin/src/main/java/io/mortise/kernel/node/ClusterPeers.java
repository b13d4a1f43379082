// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.partition.move.MoveProgress;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Node;
import io.mortise.spi.broker.Broker.ReplicaSet;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** A member's view of the other nodes in its cluster. Thread-safe. */
public interface ClusterPeers {
    /** Returns the other members as clients address them. */
    List<Node> otherNodes();

    /** Returns the broker nodes that serve clients. */
    List<Node> brokerNodes();

    /** Returns whether each other member is reachable, and its resources. */
    List<Broker.Member> otherMembers();

    /** Returns the members that store each partition, and those that are in sync. */
    ReplicaSet replicas();

    MetadataQuorum quorum();

    /**
     * Refuses a request if another member lacked a feature when it last ran.
     *
     * @param use the refused request, such as "a connector cannot be created"
     */
    void requireFeature(String feature, String use);

    /** Names another member that lacked a feature when it last ran, or returns null. */
    @Nullable String absence(String feature);

    /** Describes each other member that may need a storage engine. May block. */
    List<String> engineUsers(String engine);

    /** Returns how far each other member has moved a topic to an engine, by node id. May block. */
    Map<Integer, MoveProgress> moveProgress(Topic topic, String engine);

    /** Returns the newest claim on the object store that each other voter has seen, by node id. */
    Map<Integer, Long> remoteEpochs();

    /** Returns true if another member reports that the cluster has claimed the object store. */
    boolean isStoreClaimedByPeer();

    /** Returns true if a majority is reachable, and all of its nodes have this users.yaml. */
    boolean sharesUsersFile(UsersFile file);
}
