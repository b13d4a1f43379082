// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.directory;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.random.RandomGenerator;

/**
 * Reads and creates the ids of a node's log directories ({@code logs.directories}). The id
 * identifies a directory regardless of where it is mounted. Thread-safe; the methods block.
 */
public final class LogDirectoryIdentity {
    private final String clusterId;
    private final int nodeId;

    /** Creates an instance for the directories of the given node. */
    public LogDirectoryIdentity(String clusterId, int nodeId) {
        this.clusterId = clusterId;
        this.nodeId = nodeId;
    }

    /**
     * Returns the id stored in a directory (22 characters of base64url), or null if it has none.
     *
     * @param where the name of the directory in error messages
     * @throws RefusedException if the directory belongs to another cluster or node, is a data
     *     directory, has a newer format, or has a damaged identity file (reason {@code CORRUPT})
     */
    public @Nullable String read(FileLayer files, String where) throws IOException {
        DirectoryProperties found = DirectoryProperties.read(files, where);
        if (found == null) {
            return null;
        }
        String cluster = found.text(DirectoryProperties.CLUSTER_ID);
        int node = found.number(DirectoryProperties.NODE_ID);
        if (!cluster.equals(clusterId) || node != nodeId) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the log directory "
                            + where
                            + " belongs to node "
                            + node
                            + " of cluster "
                            + cluster
                            + ", but this is node "
                            + nodeId
                            + " of cluster "
                            + clusterId
                            + "; remove it from logs.directories, or replace it with an empty"
                            + " directory");
        }
        if (found.optional(DirectoryProperties.DIRECTORY_ID) == null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    where
                            + " is a data directory and cannot be used as a log directory; remove"
                            + " it from logs.directories");
        }
        return found.text(DirectoryProperties.DIRECTORY_ID);
    }

    /** Assigns an id to a directory that has none. The id is durable when this method returns. */
    public String create(FileLayer files, RandomGenerator random) throws IOException {
        String id = DataDirectory.newClusterId(random);
        DirectoryProperties.write(
                files, DataDirectory.INITIAL_MEMBER_VERSION, false, clusterId, nodeId, id);
        return id;
    }
}
