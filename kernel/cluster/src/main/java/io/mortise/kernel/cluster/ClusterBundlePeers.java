// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.cluster.replication.Replicator.Role;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.plugin.BundlePeers;
import io.mortise.kernel.plugin.MemberBundles;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Receiver;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Reaches the plugin hosts of the other members over the peer link. Thread-safe. */
public final class ClusterBundlePeers implements BundlePeers {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterBundlePeers.class);
    private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration STAGE_TIMEOUT = Duration.ofMinutes(5);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_POLLS = 1_200;

    private final ClusterNode node;
    private final Metadata metadata;
    private final BrokerNodeTrials brokerNodes;

    public ClusterBundlePeers(ClusterNode node, BrokerNodeTrials brokerNodes) {
        this.brokerNodes = brokerNodes;
        this.node = node;
        this.metadata = node.replicator().metadata();
    }

    /** Makes a node's link answer the requests of other members. */
    public static void serve(PeerLink link, MemberBundles bundles, Executor executor) {
        link.serve(
                BundleProtocol.CALL, executor, request -> BundleProtocol.respond(bundles, request));
    }

    private List<Member> reachable() {
        Roster roster = node.members().roster();
        return node.peers().stream()
                .filter(PeerStatus::reachable)
                .map(it -> roster.find(it.nodeId()))
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public void stage(PluginEntry entry) {
        stageOnMajority(
                "plugin '" + entry.id() + "'",
                it -> BundleProtocol.call(it, BundleProtocol.staging(entry)));
        brokerNodes.stage(entry, STAGE_TIMEOUT);
    }

    @Override
    public void stageJars(String name, List<String> jars) {
        stageOnMajority(
                "'" + name + "'",
                it -> BundleProtocol.call(it, new BundleProtocol.JarsRequest(jars)));
    }

    private interface StageRequest {
        void send(PeerClient member) throws IOException;
    }

    private void stageOnMajority(String title, StageRequest request) {
        List<Integer> voters =
                node.members().roster().members().stream()
                        .filter(it -> !it.membership().isJoining())
                        .map(Member::nodeId)
                        .toList();
        Set<Integer> lacking = new TreeSet<>(voters);
        lacking.remove(node.nodeId());
        for (Member member : reachable()) {
            if (stageOn(member, title, request)) {
                lacking.remove(member.nodeId());
            }
        }
        if (voters.size() - lacking.size() <= voters.size() / 2) {
            throw new RefusedException(
                    Reason.BUSY,
                    "nothing was changed, because a majority must have the jar, and the nodes "
                            + lacking
                            + " did not answer. Try again");
        }
    }

    private boolean stageOn(Member member, String title, StageRequest request) {
        PeerClient client = node.link().client(member.host(), member.port() + 1, STAGE_TIMEOUT);
        try {
            request.send(client);
            return true;
        } catch (RefusedException refused) {
            throw BundleProtocol.refusedBy(member.nodeId(), title, refused);
        } catch (IOException _) {
            return false;
        } finally {
            client.disconnect();
        }
    }

    @Override
    public void awaitFollowers() {
        long version = metadata.image().version();
        for (int polls = 0;
                polls < MAX_POLLS
                        && node.replicator().role() == Role.ACTIVE
                        && (node.peers().stream().anyMatch(it -> isBehind(it, version))
                                || brokerNodes.anyIsBehind(version));
                polls++) {
            LockSupport.parkNanos(this, POLL_NANOS);
        }
    }

    private boolean isBehind(PeerStatus peer, long version) {
        NodeReport report = peer.report();
        return report != null
                && node.status().isInSync(peer.nodeId())
                && report.inventory().followedVersion() < version;
    }

    @Override
    public BundleFile fetch(String hash, Receiver receiver) {
        return fetch(
                node.link(),
                reachable().stream()
                        .map(it -> new Peer(it.nodeId(), it.host(), it.port()))
                        .toList(),
                hash,
                receiver);
    }

    static BundleFile fetch(PeerLink link, List<Peer> members, String hash, Receiver receiver) {
        var failures = new StringBuilder("no reachable node supplies its jar");
        for (Peer member : members) {
            PeerClient client = link.client(member.host(), member.port() + 1, CHUNK_TIMEOUT);
            failures.append("; node ").append(member.id()).append(": ");
            try {
                BundleFile file = BundleProtocol.fetch(client, hash, receiver);
                if (file != null) {
                    return file;
                }
                failures.append("its file is damaged");
            } catch (RefusedException refused) {
                failures.append(refused.refusal().message());
            } catch (IOException failed) {
                failures.append(PlainFailure.text(failed));
            } finally {
                client.disconnect();
            }
        }
        throw new RefusedException(Reason.BUSY, failures.toString());
    }

    @Override
    public void report(FailedUpgrade failure) {
        for (Member member : reachable()) {
            report(node.link(), new Peer(member.nodeId(), member.host(), member.port()), failure);
        }
    }

    static void report(PeerLink link, Peer member, FailedUpgrade failure) {
        PeerClient client = link.client(member.host(), member.port() + 1, CHUNK_TIMEOUT);
        try {
            BundleProtocol.call(client, new BundleProtocol.FailureReport(failure.hash(), failure));
        } catch (IOException | RefusedException failed) {
            LOG.debug("Cannot report a failed upgrade to node {}", member.id(), failed);
        } finally {
            client.disconnect();
        }
    }

    @Override
    public boolean isActive() {
        return node.replicator().role() == Role.ACTIVE;
    }

    @Override
    public List<NodeState> states(PluginStatus own) {
        List<NodeState> states = new ArrayList<>(brokerNodes.failuresOf(own.id()));
        states.add(new NodeState(node.nodeId(), own.version(), own.state().name(), own.reason()));
        node.peers().forEach(it -> states.add(state(it, own.id())));
        states.sort(Comparator.comparingInt(NodeState::id));
        return states;
    }

    private static NodeState state(PeerStatus peer, String id) {
        NodeReport report = peer.report();
        if (!peer.reachable() || report == null || report.inventory().plugins().isEmpty()) {
            return new NodeState(
                    peer.nodeId(),
                    null,
                    "UNKNOWN",
                    peer.reachable() ? "it is starting" : "it is unreachable");
        }
        return report.inventory().plugins().stream()
                .filter(it -> it.id().equals(id))
                .map(it -> new NodeState(peer.nodeId(), it.version(), it.state(), it.reason()))
                .findFirst()
                .orElse(
                        new NodeState(
                                peer.nodeId(), null, "ABSENT", "it does not have the plugin"));
    }

    @Override
    public boolean isInSync() {
        return node.status().isInSync(node.nodeId());
    }
}
