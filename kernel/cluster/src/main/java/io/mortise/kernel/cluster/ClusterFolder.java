// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.spi.runtime.FileLayer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;

/** The folder of a data directory that holds a member's identity, checkpoint and Raft log. */
public final class ClusterFolder {
    public static final String NAME = "cluster";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterFolder.class);

    private ClusterFolder() {}

    /** Returns true if the data directory has founded a cluster or has been admitted to one. */
    public static boolean hasMembers(FileLayer data) throws IOException {
        return data.exists(NAME + "/members");
    }

    /** Renames the folder in one step, so that no crash leaves an identity without its log. */
    public static void setAside(FileLayer data) throws IOException {
        if (!data.exists(NAME)) {
            return;
        }
        String aside = NAME + ".old";
        for (int number = 2; data.exists(aside); number++) {
            aside = NAME + ".old-" + number;
        }
        data.rename(NAME, aside);
        data.forceDirectory("");
        LOG.info(
                "Renamed the folder {} of the data directory to {}, which may be deleted",
                NAME,
                aside);
    }
}
