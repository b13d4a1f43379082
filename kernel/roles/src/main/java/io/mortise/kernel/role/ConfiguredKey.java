// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.secrets.FileExposure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;

/** Reads the file that {@code cluster.key} names. */
final class ConfiguredKey {
    private ConfiguredKey() {}

    /**
     * Returns the key of the cluster, or null if none is configured.
     *
     * @throws RefusedException if the file is unreadable, invalid, or readable by every user
     */
    static @Nullable ClusterKey load(BrokerOptions options) {
        ClusterConfig cluster = options.config().cluster();
        String name = cluster == null ? null : cluster.key();
        if (name == null) {
            return null;
        }
        Path file = options.confDirectory().resolve(name);
        try {
            FileExposure.requirePrivate(file);
        } catch (IOException exposed) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG, "cluster.key: " + exposed.getMessage());
        }
        return ClusterKey.load(file);
    }
}
