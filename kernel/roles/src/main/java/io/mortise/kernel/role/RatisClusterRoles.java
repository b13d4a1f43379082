// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.broker.ClusterRoles;
import io.mortise.kernel.broker.NodeRuntime;
import io.mortise.kernel.broker.RunningNode;
import io.mortise.kernel.cluster.ratis.ReplicationTraining;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.metadata.ratis.RatisCarrier;
import io.mortise.kernel.node.NodeService;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Provides the feature {@code cluster} on Apache Ratis. */
public final class RatisClusterRoles implements ClusterRoles {
    @Override
    public Class<? extends NodeService> serviceContract() {
        return ClusterService.class;
    }

    @Override
    public void check(BrokerOptions options) {
        var _ = ConfiguredKey.load(options);
    }

    @Override
    public RunningNode start(BrokerOptions options) throws IOException, InterruptedException {
        ClusterConfig cluster = requireNonNull(options.config().cluster());
        return cluster.brokerNode()
                ? RunningNode.of(new BrokerNodeLifecycle(options, cluster))
                : new MemberSupervisor(options);
    }

    @Override
    public String recover(BrokerOptions options, boolean force)
            throws IOException, InterruptedException {
        return ClusterRecovery.run(options, force);
    }

    @Override
    public String recoverForDrill(BrokerOptions options) throws IOException, InterruptedException {
        return ClusterRecovery.forDrill(options);
    }

    @Override
    public MetadataLog openMetadataGroup(NodeRuntime runtime, DataDirectory directory)
            throws IOException {
        return RatisCarrier.open(
                runtime.options().config().metadata(),
                runtime.files(),
                directory.clusterId(),
                directory.nodeId(),
                runtime.scheduler(),
                runtime.random(),
                runtime.options().clock());
    }

    @Override
    public void trainReplication(Path folder, List<Integer> ports, int entries)
            throws IOException, InterruptedException {
        ReplicationTraining.replicate(folder, ports, entries);
    }
}
