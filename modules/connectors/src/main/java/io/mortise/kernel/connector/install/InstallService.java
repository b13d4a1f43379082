// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.BrokerNode;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.plugin.BundlePeers;
import io.mortise.kernel.plugin.MemberBundles;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Keeps the installed drivers and connectors on a node of any role, and adds their routes. */
public final class InstallService implements NodeService {
    private static final AlarmKind LIBRARY_MISSING =
            new AlarmKind(125, "library-missing", "a node lacks an installed driver or connector");
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private @Nullable NodeLibraries libraries;
    private @Nullable Installer installer;

    @Override
    public int order() {
        return 9;
    }

    @Override
    public List<AlarmKind> alarmKinds() {
        return List.of(LIBRARY_MISSING);
    }

    @Override
    public void open(NodeCore node, LogHost logs) throws IOException {
        open(node);
    }

    @Override
    public void openBrokerNode(BrokerNode node) {
        try {
            open(node.core());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void open(NodeCore node) throws IOException {
        Metadata metadata = node.environment().metadata();
        MemberBundles member = node.plugins().member();
        BundlePeers peers = member == null ? null : member.peers();
        var store = new JarStore(node.files());
        var opened = new NodeLibraries(store, metadata, peers);
        node.closings().push(opened);
        libraries = opened;
        installer = new Installer(store, opened, metadata, peers, node.environment().clock());
        node.alarms().add(LIBRARY_MISSING, () -> opened.problems().values().stream());
        if (member != null) {
            member.share(opened);
            node.environment().scheduler().execute(opened::verifyAll);
        }
    }

    @Override
    public void activate(ActiveNode node) {
        NodeCore core = node.core();
        NodeLibraries opened = requireNonNull(libraries);
        Scheduler scheduler = core.environment().scheduler();
        if (node.cluster() != null) {
            // The plugin host calls it only until this node is elected.
            core.closings().push(scheduler.repeat(opened::follow, RETRY_NANOS));
        } else {
            opened.follow();
            scheduler.execute(
                    () -> {
                        opened.verifyAll();
                        opened.follow();
                    });
        }
        CatalogRoutes.add(
                node.admin(),
                requireNonNull(installer),
                core.environment().metadata(),
                System.getenv("MORTISE_MAVEN_REPOSITORY"));
    }
}
