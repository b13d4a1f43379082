// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.cluster.ClusterFolder;
import io.mortise.kernel.cluster.member.KnownMembers;
import io.mortise.kernel.cluster.member.Predecessor;
import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.spi.RefusedException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Turns the closed data directory of a standby into that of a new cluster's only voter. It is
 * recovered as a single node's, and then founds the cluster. A marker file makes the next start
 * continue after a crash. The methods block.
 */
final class StandbyPromotion {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyPromotion.class);
    private static final int MAGIC = 0x4D50_524D; // "MPRM"

    private final BrokerOptions options;
    private final DiskFileLayer files;
    private final String where;
    private final SmallFile marker;

    StandbyPromotion(BrokerOptions options) throws IOException {
        this.options = options;
        this.files = new DiskFileLayer(options.data());
        this.where = files.root().toString();
        this.marker = new SmallFile(files, "", "promoting", MAGIC, 1);
    }

    void run(Predecessor predecessor) throws IOException, InterruptedException {
        marker.write(NodeJson.encode(predecessor));
        promote(predecessor);
    }

    /** Completes a promotion that a crash has interrupted, if there is one. */
    void resume() throws IOException, InterruptedException {
        ByteBuffer body = marker.read();
        if (body != null) {
            byte[] json = new byte[body.remaining()];
            body.get(json);
            promote(NodeJson.read(json, Predecessor.class));
        }
    }

    private void promote(Predecessor predecessor) throws IOException, InterruptedException {
        if (files.exists(DataDirectory.RECOVERING) || isStandby()) {
            recover(/* planned= */ predecessor.returning() != null);
        }
        if (!DataDirectory.isOfMember(files, where)) {
            ClusterFounder.convert(options, found(predecessor));
        }
        marker.delete();
        LOG.warn(
                "Node {} is promoted, and is the only member of its cluster. Add two nodes, and"
                        + " resume the connectors",
                options.config().nodeId());
    }

    /** A recovery that is refused before its first change leaves a working standby. */
    private void recover(boolean planned) throws IOException, InterruptedException {
        try {
            LOG.info("Promoting this standby: {}", ClusterRecovery.ofStandby(options, planned));
        } catch (RefusedException refused) {
            if (!files.exists(DataDirectory.RECOVERING)) {
                marker.delete();
            }
            throw refused;
        }
    }

    private boolean isStandby() throws IOException {
        try (DataDirectory _ = lock()) {
            return ClusterFolder.hasMembers(files) && members().isStandby();
        }
    }

    private Roster found(Predecessor predecessor) throws IOException {
        try (DataDirectory _ = lock()) {
            KnownMembers known = members();
            if (!known.hasEntered()) {
                known.succeed(predecessor);
            }
            return known.roster();
        }
    }

    private KnownMembers members() throws IOException {
        return ClusterRecovery.members(options, files);
    }

    private DataDirectory lock() throws IOException {
        return DataDirectory.openAsMember(
                files, where, options.config().nodeId(), SystemRandom.secure());
    }
}
