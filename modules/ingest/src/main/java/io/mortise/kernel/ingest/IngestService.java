// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.BrokerNode;
import io.mortise.kernel.role.AppendService;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.protocol.Connection;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Adds the lanes to a broker node, and their intakes to the active node. It stays idle without the
 * module of the object store.
 */
public final class IngestService implements AppendService {
    public static final AlarmKind WRITE_FALLBACK =
            new AlarmKind(230, "write-fallback", "the alarm write-fallback is active");

    private volatile @Nullable NodeLanes lanes;
    private volatile @Nullable NodeIntakes intakes;
    private volatile @Nullable PackPlace groups;

    /** Sets the place of the journal lanes. Call it before a broker node is opened. */
    public void useGroups(PackPlace place) {
        groups = place;
    }

    @Override
    public int order() {
        return 30;
    }

    @Override
    public List<AlarmKind> alarmKinds() {
        return List.of(WRITE_FALLBACK);
    }

    @Override
    public void activateMember(ActiveNode node, ClusterNode cluster) {
        intakes = new NodeIntakes(node, cluster.brokers());
    }

    @Override
    public void serve(int nodeId, NodeStream stream, Runnable flush) {
        if (intakes != null) {
            intakes.serve(nodeId, stream, flush);
        }
    }

    @Override
    public void openBrokerNode(BrokerNode node, PeerLink peers) {
        lanes = new NodeLanes(node, groups);
    }

    @Override
    public void connected(NodeStream stream) {
        if (lanes != null) {
            lanes.connected(stream);
        }
    }

    @Override
    public AppendStream openAppends(String pluginId, Connection client) {
        return lanes == null ? UNAVAILABLE : lanes.openAppends(pluginId, client);
    }
}
