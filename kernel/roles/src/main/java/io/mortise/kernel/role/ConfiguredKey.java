// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.config.ClusterConfig;

import org.jspecify.annotations.Nullable;

/** Reads the file that {@code cluster.key} names. */
final class ConfiguredKey {
    private ConfiguredKey() {}

    /**
     * Returns the key of the cluster, or null if none is configured.
     *
     * @throws io.mortise.spi.RefusedException if the file is unreadable or invalid
     */
    static @Nullable ClusterKey load(BrokerOptions options) {
        ClusterConfig cluster = options.config().cluster();
        String name = cluster == null ? null : cluster.key();
        return name == null ? null : ClusterKey.load(options.confDirectory().resolve(name));
    }
}
