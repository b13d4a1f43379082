// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/**
 * What an operator has supplied to one node, and must supply to all.
 *
 * @param topics the section {@code topics} in its stored form
 * @param users a digest of the current users.yaml, or empty without that file
 * @param keys the fingerprints of the cluster keys, beginning with the one that the node presents
 * @param libraries the drivers and archives in the folders of plugins
 * @param followedVersion the version of the metadata that the plugins reflect
 * @param remoteEpoch the epoch of the cluster's claim that the node sees in its object store, or 0
 * @param remoteClaimed true if a node has claimed that store since the members were last all
 *     stopped
 * @param features the node's optional features
 */
public record NodeInventory(
        String topics,
        String users,
        List<String> keys,
        Set<String> libraries,
        List<Plugin> plugins,
        long followedVersion,
        long remoteEpoch,
        boolean remoteClaimed,
        List<String> features) {

    /** The state of a plugin on one node, with the reason of a failure. */
    public record Plugin(String id, String version, String state, @Nullable String reason) {}

    public NodeInventory {
        keys = List.copyOf(keys);
        libraries = Set.copyOf(libraries);
        plugins = List.copyOf(plugins);
        features = List.copyOf(features);
    }

    /** Returns true if the node lacks an optional feature. */
    public boolean lacks(String feature) {
        return !features.contains(feature);
    }
}
