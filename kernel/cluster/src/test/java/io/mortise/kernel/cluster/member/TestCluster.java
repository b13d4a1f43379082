// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemClock;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Opens instances of {@link Members} on loopback. Each uses the values that the fields have then.
 */
final class TestCluster implements AutoCloseable {
    List<Peer> peers = freePeers(0, 1, 2);
    @Nullable ClusterKey key;
    DirectoryContents contents = DirectoryContents.EMPTY;
    Clock clock = new SystemClock();

    private final VirtualThreadScheduler scheduler = new VirtualThreadScheduler("members-test");
    private final List<Members> opened = new ArrayList<>();

    static List<Peer> freePeers(int... ids) {
        return Arrays.stream(ids)
                .mapToObj(id -> new Peer(id, "127.0.0.1", FreePorts.range(2)))
                .toList();
    }

    static NodeReport report(int nodeId) {
        return report(nodeId, FeatureLevel.LATEST.number());
    }

    static NodeReport report(int nodeId, int maxFeatureLevel) {
        var endpoint = new Endpoint("mqtt", "node" + nodeId, 1883);
        return new NodeReport(
                "1.0",
                NodeRole.PASSIVE,
                3,
                nodeId,
                null,
                null,
                null,
                null,
                null,
                Set.of("segment"),
                List.of(endpoint),
                Map.of("a", "b"),
                false,
                maxFeatureLevel,
                Set.of(),
                ReplicaHealth.GOOD,
                new NodeInventory("", "", List.of(), Set.of(), List.of(), 0, 0, false, List.of()),
                Standby.WARM,
                0,
                null);
    }

    Members open(int nodeId, Path directory) throws IOException {
        return open(nodeId, directory, () -> report(nodeId));
    }

    Members open(int nodeId, Path directory, Supplier<NodeReport> report) throws IOException {
        KnownMembers known =
                KnownMembers.open(
                        peers, nodeId, false, new DiskFileLayer(directory), SystemRandom.secure());
        DirectoryContents data = contents;
        Members members =
                Members.open(
                        peers,
                        known,
                        key,
                        new Members.LocalNode(report, () -> data, 1),
                        scheduler,
                        clock);
        opened.add(members);
        return members;
    }

    /** Founds a cluster whose nodes use the subdirectories that are named after their ids. */
    List<Members> found(Path root) throws Exception {
        List<Members> nodes = new ArrayList<>();
        for (Peer peer : peers) {
            nodes.add(open(peer.id(), root.resolve(Integer.toString(peer.id()))));
        }
        for (Members node : nodes) {
            founded(node);
        }
        return nodes;
    }

    static List<Member> founded(Members node) throws Exception {
        node.entered().toCompletableFuture().get(60, TimeUnit.SECONDS);
        return node.known().roster().members();
    }

    static PeerStatus status(Members node, int peerId) {
        return node.peers().stream()
                .filter(peer -> peer.nodeId() == peerId)
                .findFirst()
                .orElseThrow();
    }

    static void awaitReachable(Members node, int peerId) {
        Await.until("node " + peerId + " is reachable", () -> status(node, peerId).reachable());
    }

    static void awaitProblem(Members node, int peerId, String text) {
        Await.until(text, () -> String.valueOf(status(node, peerId).problem()).contains(text));
    }

    @Override
    public void close() {
        opened.forEach(Members::close);
        scheduler.close();
    }
}
