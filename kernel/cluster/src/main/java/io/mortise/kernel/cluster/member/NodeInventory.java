// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/**
 * What an operator has supplied to one node, and must supply to all. Release 0.6.0 reports none of
 * it.
 *
 * @param topics the section {@code topics} in its stored form, or null if it is unknown
 * @param users a digest of the current users.yaml, or null if it is unknown
 * @param keys the fingerprints of the cluster keys, beginning with the one that the node presents
 * @param libraries the drivers and archives in the folders of plugins
 * @param followedVersion the version of the metadata that the plugins reflect
 * @param remoteEpoch the epoch of the cluster's claim that the node sees in its object store, or 0
 * @param remoteClaimed true if a node has claimed that store since the members were last all
 *     stopped
 * @param features the node's optional features, or null if it does not report them
 */
public record NodeInventory(
        @Nullable String topics,
        @Nullable String users,
        List<String> keys,
        Set<String> libraries,
        List<Plugin> plugins,
        long followedVersion,
        long remoteEpoch,
        boolean remoteClaimed,
        @Nullable List<String> features) {
    public static final NodeInventory UNKNOWN =
            new NodeInventory(
                    null, null, List.of(), Set.of(), List.of(), Long.MAX_VALUE, 0, false, null);

    /** The state of a plugin on one node, with the reason of a failure. */
    public record Plugin(String id, String version, String state, @Nullable String reason) {}

    public NodeInventory {
        keys = List.copyOf(keys);
        libraries = Set.copyOf(libraries);
        plugins = List.copyOf(plugins);
        features = features == null ? null : List.copyOf(features);
    }

    /** Returns true if the node reports that it lacks a feature. Releases up to 0.8.0 never do. */
    public boolean lacks(String feature) {
        return features != null && !features.contains(feature);
    }
}
