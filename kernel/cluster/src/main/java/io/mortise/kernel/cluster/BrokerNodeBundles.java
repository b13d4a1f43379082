// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.plugin.BundlePeers;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.util.List;
import java.util.stream.Stream;

/** The members as the plugin host of a broker node needs them: it only fetches their jars. */
public record BrokerNodeBundles(ActiveNodeLink link, boolean runsConnectors)
        implements BundlePeers {

    @Override
    public void stage(PluginEntry entry) {
        throw notAMember();
    }

    @Override
    public void stageJars(String name, List<String> jars) {
        throw notAMember();
    }

    @Override
    public void awaitFollowers() {
        throw notAMember();
    }

    @Override
    public BundleFile fetch(String hash, BundlePeers.Receiver receiver) {
        return ClusterBundlePeers.fetch(link.peers(), link.members(), hash, receiver);
    }

    @Override
    public void report(BundlePeers.FailedUpgrade failure) {
        ActiveNodeLink.Active active = link.active();
        if (active != null) {
            ClusterBundlePeers.report(link.peers(), active.member(), failure);
        }
    }

    @Override
    public void requireReachable() {
        throw notAMember();
    }

    @Override
    public boolean isActive() {
        return false;
    }

    @Override
    public List<BundlePeers.NodeState> states(PluginStatus own) {
        return List.of();
    }

    @Override
    public boolean isInSync() {
        return link.active() != null;
    }

    @Override
    public boolean runs(String kind) {
        return Stream.of(PluginKind.AUTH, PluginKind.TRACING, PluginKind.PROTOCOL, PluginKind.ADMIN)
                        .anyMatch(it -> it.text().equals(kind))
                || (runsConnectors && PluginKind.CONNECTOR.text().equals(kind));
    }

    private static RefusedException notAMember() {
        return new RefusedException(
                Reason.UNSUPPORTED, "plugins are changed on a member, not on a broker node");
    }
}
