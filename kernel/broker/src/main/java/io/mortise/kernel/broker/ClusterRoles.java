// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.config.Features;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.node.NodeService;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * The feature {@code cluster}. Its module provides this service, which a single node can do
 * without.
 */
public interface ClusterRoles {
    /**
     * Returns the service.
     *
     * @param use what needs it, such as "a recovery reads the Raft log"
     * @throws io.mortise.spi.RefusedException if the feature is absent
     */
    static ClusterRoles require(String use) {
        Features.installed().require(Features.CLUSTER, use);
        return find().orElseThrow();
    }

    /** Returns the service, unless the feature is absent. */
    static Optional<ClusterRoles> find() {
        return Features.installed().has(Features.CLUSTER)
                ? ServiceLoader.load(ClusterRoles.class, ClusterRoles.class.getClassLoader())
                        .findFirst()
                : Optional.empty();
    }

    /** Returns the interface of the optional services that use the classes of the cluster. */
    Class<? extends NodeService> serviceContract();

    /** Validates the files that the section {@code cluster} refers to. */
    void check(BrokerOptions options);

    /**
     * Starts a node in the role that its section {@code cluster} names, and does not wait for other
     * nodes.
     */
    RunningNode start(BrokerOptions options) throws IOException, InterruptedException;

    /** Turns a stopped member's data into a single node's, and describes the applied Raft log. */
    String recover(BrokerOptions options, boolean force) throws IOException, InterruptedException;

    /** Like {@link #recover}, for a copy of a standby's data while its cluster runs. */
    String recoverForDrill(BrokerOptions options) throws IOException, InterruptedException;

    /** Returns the metadata log of the carrier {@code ratis}, not yet started. May block. */
    MetadataLog openMetadataGroup(NodeRuntime runtime, DataDirectory directory) throws IOException;

    /** Replicates entries among three Raft servers in this process, to train the AOT cache. */
    void trainReplication(Path folder, List<Integer> ports, int entries)
            throws IOException, InterruptedException;
}
