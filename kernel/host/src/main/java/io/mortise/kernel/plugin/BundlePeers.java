// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.plugin;

import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The other members of a cluster, as the plugin host needs them. The methods may block. */
public interface BundlePeers {
    /**
     * The state of a plugin on one node.
     *
     * @param state a {@link PluginState}, {@code ABSENT}, or {@code UNKNOWN} if the node does not
     *     report it
     */
    record NodeState(int id, @Nullable String version, String state, @Nullable String reason) {}

    /** An upgrade that has failed on one node, which keeps running the previous version. */
    record FailedUpgrade(String id, String version, String hash, String cause) {}

    /** Stores a bundle that another node sends. */
    interface Receiver {
        /** Returns null if the bundle is not the wanted one. */
        @Nullable BundleFile receive(InputStream jar, byte @Nullable [] signature)
                throws IOException;
    }

    /**
     * Has each reachable member fetch and check a bundle.
     *
     * @throws RefusedException if one refuses it, or no majority has it
     */
    void stage(PluginEntry entry);

    /** Like {@link #stage}, for the {@link SharedJars} that are installed under a name. */
    void stageJars(String name, List<String> jars);

    /**
     * Waits for a limited time until the members in sync and the broker nodes have followed the
     * last change.
     */
    void awaitFollowers();

    /**
     * Fetches a bundle from any member.
     *
     * @throws RefusedException if no reachable member has it
     */
    BundleFile fetch(String hash, Receiver receiver);

    /** Tells the active node of a failed upgrade, if it can be reached. */
    void report(FailedUpgrade failure);

    /** Returns true if this node is the active one. */
    boolean isActive();

    /**
     * Returns the state of a plugin on every member, and on the broker nodes where it has failed.
     */
    List<NodeState> states(PluginStatus own);

    /** Returns true if this node's metadata is current. */
    boolean isInSync();

    /** Throws a {@link RefusedException} if other nodes cannot fetch a jar from this one. */
    default void requireReachable() {}

    /** Returns true if this node runs plugins of a kind, and so needs their jars. */
    default boolean runs(String kind) {
        return true;
    }
}
