// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admin.ClusterRoutes;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.BrokerNode;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.role.JournalRole;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Adds the parts of journal groups to a node, according to its role. It loads without the modules
 * that it depends on, which an application may exclude.
 */
public final class JournalService implements JournalRole {
    static final AlarmKind GROUP_UNAVAILABLE =
            new AlarmKind(240, "group-unavailable", "a journal group cannot be used");
    static final AlarmKind GROUP_FULL = new AlarmKind(250, "group-full", "a journal group is full");

    private volatile @Nullable GroupLeadership leadership;

    @Override
    public int order() {
        return 25;
    }

    @Override
    public List<AlarmKind> alarmKinds() {
        return List.of(GROUP_UNAVAILABLE, GROUP_FULL);
    }

    @Override
    public void open(NodeCore node, LogHost logs) {
        GroupRecord.requireRole(node.config(), node.environment().metadata().image());
    }

    @Override
    public void connect(
            NodeCore node,
            ClusterNode cluster,
            LogHost logs,
            BrokerTopics topics,
            Consumer<Refusal> exit) {
        PluginEnvironment environment = node.environment();
        int group = requireNonNull(requireNonNull(node.config().cluster()).journal()).group();
        var ledgers = new Ledgers(topics, logs, cluster.replicator().replicas());
        var own =
                new GroupLeadership(
                        group, cluster.replicator(), logs, ledgers, environment.clock());
        leadership = own;
        PackServer server =
                node.closings()
                        .add(
                                new PackServer(group, cluster, ledgers, own, environment),
                                PackServer::close);
        GroupReporter reporter =
                node.closings()
                        .add(
                                new GroupReporter(
                                        node, cluster, ledgers, own, server.appends(), exit),
                                GroupReporter::close);
        node.alarms().add(GROUP_UNAVAILABLE, () -> Stream.ofNullable(reporter.problem()));
        environment
                .metrics()
                .kernel()
                .gauge(
                        "mortise_journal_stored_bytes",
                        "Size of the ledgers on this journal node",
                        ledgers::bytes);
    }

    @Override
    public void lead() {
        requireNonNull(leadership).begin();
    }

    @Override
    public void activate(ActiveNode node) {
        GroupUse.addRoutes(node, ClusterRoutes::refuse, (call, _) -> ClusterRoutes.refuse(call));
    }

    @Override
    public void activateMember(ActiveNode node, ClusterNode cluster) {
        GroupUse.activate(node, cluster);
    }

    @Override
    public void openBrokerNode(BrokerNode node, PeerLink peers) {
        GroupUse.openBrokerNode(node, peers);
    }
}
