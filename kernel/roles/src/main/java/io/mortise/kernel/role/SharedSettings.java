// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.broker.NodeComponents;
import io.mortise.kernel.cluster.ClusterDefinitions;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.member.NodeInventory;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.node.RemoteService;
import io.mortise.kernel.plugin.MemberBundles;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What must be equal on all members of a cluster, as this node reports it to the others.
 * Thread-safe.
 */
final class SharedSettings implements AutoCloseable {
    /** The key of a {@linkplain #digests digest}. */
    static final String SECURITY = "the section security";

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger(SharedSettings.class);
    private static final Pattern LIBRARY = Pattern.compile(".*\\.(jar|zip|tar\\.gz|tgz)");

    // A report must fit into one frame of the peer link.
    private static final int MAX_LIBRARIES = 200;
    private static final int MAX_REASON_LENGTH = 500;

    private final NodeComponents node;
    private final ClusterNode cluster;
    private final @Nullable RemoteService remote;
    private final BrokerConfig config;
    private final String topics;
    private final List<String> keys;
    private final Registration refreshing;
    private volatile String usersDigest = "";
    private volatile Set<String> libraries = Set.of();

    SharedSettings(NodeComponents node, ClusterNode cluster) {
        this.cluster = cluster;
        this.remote = node.core().services().find(RemoteService.class);
        this.node = node;
        this.config = node.options().config();
        this.topics = ClusterDefinitions.text(config.topics());
        this.keys = cluster.keyFingerprints();
        refresh();
        this.refreshing =
                node.core().environment().scheduler().repeat(this::refresh, REFRESH_NANOS);
    }

    /** Returns the inventory without blocking. */
    NodeInventory inventory() {
        MemberBundles bundles = requireNonNull(node.core().plugins().member());
        long followedVersion = bundles.followedVersion();
        Map<String, NodeInventory.Plugin> plugins = new TreeMap<>();
        for (PluginStatus it : node.core().plugins().list()) {
            plugins.put(
                    it.id(),
                    plugin(
                            it.id(),
                            it.version(),
                            it.state(),
                            it.state() == PluginState.FAILED ? it.reason() : null));
        }
        bundles.problems()
                .forEach(
                        (id, problem) ->
                                plugins.compute(
                                        id,
                                        (_, loaded) ->
                                                plugin(
                                                        id,
                                                        loaded == null ? "" : loaded.version(),
                                                        PluginState.FAILED,
                                                        problem)));
        return new NodeInventory(
                topics,
                usersDigest,
                keys,
                libraries,
                List.copyOf(plugins.values()),
                followedVersion,
                remote == null ? 0 : remote.seenEpoch(),
                remote != null && remote.isClaimedSinceStart(new MemberPeers(cluster)),
                Features.installed().present());
    }

    private static NodeInventory.Plugin plugin(
            String id, String version, PluginState state, @Nullable String reason) {
        return new NodeInventory.Plugin(
                id,
                version,
                state.name(),
                reason == null
                        ? null
                        : reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH)));
    }

    /** Returns the digests of the settings that the inventory lacks, by their name in messages. */
    Map<String, String> digests() {
        String security = config.anonymous() + " " + config.usersFileMode();
        return Map.of(SECURITY, Integer.toHexString(security.hashCode()));
    }

    /** Reads users.yaml again, as an election would. */
    private void refresh() {
        UsersFile users = node.config().users();
        usersDigest = users == null ? "" : users.digest();
        try {
            libraries = findLibraries(node.core().files());
        } catch (IOException e) {
            LOG.debug("Cannot list the drivers and archives of plugins", e);
        }
    }

    /** Returns the jars and archives in the folders of connectors and in their subfolders. */
    private static Set<String> findLibraries(FileLayer data) throws IOException {
        Set<String> paths = new TreeSet<>();
        for (String folder : data.list("")) {
            if (folder.startsWith("connector-")) {
                for (String path : children(data, folder)) {
                    paths.add(path);
                    paths.addAll(children(data, path));
                }
            }
        }
        return paths.stream()
                .filter(LIBRARY.asMatchPredicate())
                .limit(MAX_LIBRARIES)
                .collect(Collectors.toSet());
    }

    private static List<String> children(FileLayer data, String folder) throws IOException {
        return data.list(folder).stream()
                .filter(it -> !it.startsWith("."))
                .map(it -> folder + "/" + it)
                .toList();
    }

    @Override
    public void close() {
        refreshing.close();
    }
}
