// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata.ratis;

import io.mortise.kernel.config.MetadataConfig;
import io.mortise.kernel.config.MetadataConfig.Carrier;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Creates the metadata log that mortise.yaml selects. When a single node founds a group, its local
 * metadata becomes the group's initial state.
 */
public final class MetadataCarriers {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCarriers.class);
    private static final String LOCAL = "metadata";
    private static final String GROUP = "metadata-group";
    private static final long SNAPSHOT_BYTES = 4 << 20;

    private MetadataCarriers() {}

    /**
     * Returns the metadata log, not yet started. May block to read the local metadata with which a
     * group is seeded.
     *
     * @param data the data directory, locked by this process
     * @throws RefusedException if the local carrier is configured but the node belongs to a group
     */
    public static MetadataLog choose(
            MetadataConfig config,
            DiskFileLayer data,
            String clusterId,
            int nodeId,
            Scheduler scheduler,
            RandomGenerator random,
            Clock clock)
            throws IOException {
        boolean grouped = hasGroup(data);
        if (config.carrier() == Carrier.LOCAL) {
            if (grouped) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "metadata.carrier is 'local', but "
                                + data.root()
                                + " holds the metadata of a group ("
                                + GROUP
                                + "); set 'metadata.carrier: ratis' again");
            }
            return local(data);
        }
        LOG.warn(
                "'metadata.carrier: ratis' is deprecated: it replicates no messages and has no TLS."
                        + " Use the section 'cluster' instead");
        List<RatisSettings.Peer> peers =
                config.peers().stream()
                        .map(peer -> new RatisSettings.Peer(peer.id(), peer.host(), peer.port()))
                        .toList();
        RatisSettings settings =
                RatisSettings.of(data.root().resolve(GROUP), clusterId, nodeId, peers);
        boolean seeds = settings.founder() && !data.list(LOCAL).isEmpty();
        List<byte[]> seed = seeds ? seed(data, scheduler, random) : List.of();
        return new RatisMetadataLog(settings, seed, random, clock);
    }

    /** Returns true if a data directory was used with the carrier {@code ratis}. */
    public static boolean hasGroup(DiskFileLayer data) throws IOException {
        return !data.list(GROUP).isEmpty();
    }

    /** Returns the metadata log on this node's disk, not yet started. */
    public static LocalMetadataLog local(DiskFileLayer data) {
        return new LocalMetadataLog(data, LOCAL, SNAPSHOT_BYTES);
    }

    private static List<byte[]> seed(
            DiskFileLayer data, Scheduler scheduler, RandomGenerator random) throws IOException {
        MetadataLog log = local(data);
        try (Metadata alone = Metadata.open(log, scheduler, random)) {
            LOG.info(
                    "If the metadata group is new, it starts with this node's local metadata ({}"
                            + " topics).",
                    alone.image().topics().size());
            return alone.snapshotChunks();
        }
    }
}
