// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admin.AdminHandler;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.ingest.IngestService;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.Alarms;
import io.mortise.kernel.node.BrokerNode;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.remote.TierService;
import io.mortise.kernel.remote.service.ObjectStoreService;
import io.mortise.spi.security.Operation;

import java.util.stream.Stream;

/** Starts the parts with which the active node and the broker nodes use journal groups. */
final class GroupUse {
    private GroupUse() {}

    static void activate(ActiveNode node, ClusterNode cluster) {
        NodeCore core = node.core();
        KnownGroups groups = follow(core);
        connectToGroups(core, groups, cluster.link());
        TierService tiering = store(core).tiering();
        var settled =
                new SettledPacks(
                        core.environment().metadata(),
                        core.environment().clock(),
                        () -> tiering == null || tiering.isGraceDue());
        var monitor = new GroupMonitor(groups, settled, core.environment().clock());
        if (tiering != null) {
            tiering.packAdmission().useGroups(monitor);
        }
        Drains drains =
                core.closings().add(new Drains(node, groups, monitor, tiering), Drains::close);
        addRoutes(node, drains::status, drains::begin);
        cluster.groups().describeWith(drains::describe);
        var registrar = new GroupRegistrar(core, cluster, monitor, settled);
        cluster.link()
                .serve(
                        GroupReport.CALL,
                        core.environment().scheduler()::execute,
                        registrar::answer);
        watch(node, groups, monitor);
    }

    static void addRoutes(ActiveNode node, AdminHandler status, Guard.Deletion removal) {
        node.admin()
                .route("GET", "/cluster/groups/{id}", Right.toBroker(Operation.DESCRIBE), status);
        Guard.addDeletion(
                node.admin(), "/cluster/groups/{id}", Right.toBroker(Operation.ALTER), removal);
    }

    private static void watch(ActiveNode node, KnownGroups groups, GroupMonitor monitor) {
        Alarms alarms = node.core().alarms();
        alarms.add(JournalService.GROUP_UNAVAILABLE, monitor::unavailableAlarms);
        alarms.add(JournalService.GROUP_FULL, monitor::fullAlarms);
        alarms.add(
                IngestService.WRITE_FALLBACK,
                () ->
                        monitor.isWithoutGroup()
                                        && node.topics().all().stream()
                                                .anyMatch(
                                                        it -> WritePath.of(it) == WritePath.JOURNAL)
                                ? Stream.of(
                                        "no journal group takes writes, so topics with"
                                            + " write.path=journal are written through the members"
                                            + " at a limited rate")
                                : Stream.empty());
        for (String state : GroupMonitor.STATES) {
            node.core()
                    .environment()
                    .metrics()
                    .kernel()
                    .gauge(
                            "mortise_journal_groups",
                            "Journal groups in a state",
                            () ->
                                    groups.present().stream()
                                            .map(monitor::state)
                                            .filter(state::equals)
                                            .count(),
                            "state",
                            state);
        }
    }

    static void openBrokerNode(BrokerNode node, PeerLink peers) {
        NodeCore core = node.core();
        KnownGroups groups = follow(core);
        var puts =
                new GroupPuts(
                        groups,
                        connectToGroups(core, groups, peers),
                        store(core).access(),
                        core.environment().clock(),
                        core.environment().metrics().kernel());
        requireNonNull(core.services().find(IngestService.class)).useGroups(puts);
    }

    private static ObjectStoreService store(NodeCore node) {
        return requireNonNull(node.services().find(ObjectStoreService.class));
    }

    private static KnownGroups follow(NodeCore node) {
        return node.closings()
                .add(new KnownGroups(node.environment().metadata()), KnownGroups::close);
    }

    private static GroupConnections connectToGroups(
            NodeCore node, KnownGroups groups, PeerLink peers) {
        GroupConnections connections =
                node.closings()
                        .add(
                                new GroupConnections(
                                        groups,
                                        peers,
                                        node.environment().scheduler(),
                                        node.environment().clock()),
                                GroupConnections::close);
        store(node).access().useGroups(new GroupReads(groups, connections));
        return connections;
    }
}
