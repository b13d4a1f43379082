// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata.ratis;

import io.mortise.kernel.config.MetadataConfig;
import io.mortise.kernel.metadata.LocalCarrier;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The carrier {@code ratis}. When a single node founds a group, its local metadata becomes the
 * group's initial state.
 */
public final class RatisCarrier {
    private static final Logger LOG = LoggerFactory.getLogger(RatisCarrier.class);

    private RatisCarrier() {}

    /**
     * Returns the metadata log, not yet started. May block to read the local metadata with which a
     * group is seeded.
     *
     * @param data the data directory, locked by this process
     */
    public static MetadataLog open(
            MetadataConfig config,
            DiskFileLayer data,
            String clusterId,
            int nodeId,
            Scheduler scheduler,
            RandomGenerator random,
            Clock clock)
            throws IOException {
        LOG.warn(
                "'metadata.carrier: ratis' is deprecated: it replicates no messages and has no TLS."
                        + " Use the section 'cluster' instead");
        List<RatisSettings.Peer> peers =
                config.peers().stream()
                        .map(peer -> new RatisSettings.Peer(peer.id(), peer.host(), peer.port()))
                        .toList();
        RatisSettings settings =
                RatisSettings.of(
                        data.root().resolve(LocalCarrier.GROUP_FOLDER), clusterId, nodeId, peers);
        boolean seeds = settings.founder() && LocalCarrier.hasData(data);
        List<byte[]> seed = seeds ? seed(data, scheduler, random) : List.of();
        return new RatisMetadataLog(settings, seed, random, clock);
    }

    private static List<byte[]> seed(
            DiskFileLayer data, Scheduler scheduler, RandomGenerator random) throws IOException {
        MetadataLog log = LocalCarrier.open(data);
        try (Metadata alone = Metadata.open(log, scheduler, random)) {
            LOG.info(
                    "If the metadata group is new, it starts with this node's local metadata ({}"
                            + " topics).",
                    alone.image().topics().size());
            return alone.snapshotChunks();
        }
    }
}
