// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.LogId;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The broker services that are available to plugins. Methods may be called from any thread. */
@ProviderType
public interface Broker {
    Topics topics();

    Sessions sessions();

    /** Returns the service for publishing and reading without a session. */
    Messages messages();

    /**
     * Returns the service that holds messages until they are due or released. Always returns the
     * same instance.
     *
     * @throws io.mortise.spi.RefusedException with {@code UNSUPPORTED} if this broker cannot hold
     *     messages
     */
    HeldMessages heldMessages();

    Security security();

    /**
     * Returns the budget for the memory that this node uses on behalf of clients. Always returns
     * the same instance.
     */
    MemoryBudget memory();

    /**
     * Returns the service to which protocols report their messages for distributed tracing. Always
     * returns the same instance.
     */
    Tracing tracing();

    /** Returns the quotas of tenants. Always returns the same instance. */
    Quotas quotas();

    /** Returns the cluster id. Like Kafka's, it consists of 22 characters of base64url. */
    String clusterId();

    /** Returns this node. Its {@link Node#id} is never negative. */
    Node self();

    /**
     * Returns all nodes at which clients may find the broker, ordered by id. In a cluster, the
     * other nodes relay their connections to this one.
     */
    List<Node> nodes();

    /** Returns the broker nodes that serve clients, ordered by id. Does not block. */
    List<Node> brokerNodes();

    /**
     * Returns the feature level that all nodes support, which is at least 22 while clients are
     * served and never falls. A plugin that is released with the broker stores a new format only
     * from the level that introduces it, because a node with the earlier release may become active.
     * Does not block.
     */
    int featureLevel();

    /** Returns the nodes that store the partitions. Does not block. */
    ReplicaSet replicas();

    /** Returns the other members of the cluster, ordered by id. Does not block. */
    List<Member> otherMembers();

    /**
     * Returns the protocol of one of this node's {@linkplain Endpoint#listener listeners}. This is
     * the name under which the plugin requested the listener, such as {@code mqtt} for a listener
     * named {@code mqtts}.
     */
    String protocolOf(String listener);

    /** Returns this node's view of the nodes that store the metadata. Does not block. */
    MetadataQuorum metadataQuorum();

    /** Allocates a block of ids for idempotent producers. The ids are never allocated again. */
    CompletionStage<ProducerIdBlock> allocateProducerIds();

    /** Returns what the last restore or recovery may have lost. */
    Loss lastLoss();

    /**
     * Returns the directories in which this node's storage engines keep their logs, ordered by
     * engine name. Each engine has one or more directories. This method queries the file system and
     * may block, so it must not be called on an event loop.
     */
    List<LogDirectory> logDirectories();

    /**
     * A node at which clients reach the broker: a member of the cluster or a broker node.
     *
     * @param endpoints the addresses at which clients reach the node's listeners
     */
    record Node(int id, List<Endpoint> endpoints) {
        public Node {
            endpoints = List.copyOf(endpoints);
        }
    }

    /**
     * The nodes that each store a replica of every partition.
     *
     * @param all the ids of these nodes, in ascending order
     * @param inSync the ids of those that are reachable and have recently caught up with the leader
     */
    record ReplicaSet(List<Integer> all, List<Integer> inSync) {
        public ReplicaSet {
            all = List.copyOf(all);
            inSync = List.copyOf(inSync);
        }
    }

    /**
     * A member of the cluster, as this node sees it.
     *
     * @param resources null if the member is unreachable or has not reported them
     */
    record Member(int id, boolean reachable, @Nullable NodeResources resources) {}

    /** The advertised host and port at which clients reach a listener. */
    record Endpoint(String listener, String host, int port) {}

    /**
     * A directory in which a storage engine keeps logs.
     *
     * @param engine the name of the engine, as in the topic config {@code storage.engine}
     * @param path the absolute path
     * @param totalBytes the size of the file system, or -1 if it is unknown or the engine stores
     *     nothing there
     * @param usableBytes the number of bytes that can still be written, or -1 in the same cases
     * @param offline the reason why the directory is offline, or null if it is online
     * @param logs the logs in the directory
     */
    record LogDirectory(
            String engine,
            String path,
            long totalBytes,
            long usableBytes,
            @Nullable Refusal offline,
            Set<LogId> logs) {
        public LogDirectory {
            logs = Set.copyOf(logs);
        }
    }

    /** The producer ids from {@code first} to {@code first + count - 1}, inclusive. */
    record ProducerIdBlock(long first, int count) {}

    /**
     * The bounds of a loss of acknowledged data.
     *
     * @param leaderEpoch records may be missing at the {@linkplain Partition#endOffsetOf end} of
     *     this epoch, and later records have their offsets
     * @param firstIntactProducerId records and epochs of producers with lower ids may be missing
     */
    record Loss(int leaderEpoch, long firstIntactProducerId) {
        /** The value for data that was never restored or recovered. */
        public static final Loss NONE = new Loss(-1, 0);
    }

    /**
     * Deletes the persistent sessions, the retained messages, the consumer groups without members,
     * and the settings of all running protocols, of a tenant other than the default one. This is
     * for a protocol through which clients delete tenants. It may publish wills, so delete the
     * topics afterwards. The plugin must authorize the request. Blocks until the deletions are
     * durable, and must not be called on an event loop.
     *
     * @throws io.mortise.spi.RefusedException if a deletion cannot be stored
     */
    void deleteTenantState(TenantId tenant);
}
