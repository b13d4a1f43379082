// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.directory;

import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Base64;
import java.util.random.RandomGenerator;

/**
 * The data directory of this process. It is locked while open, and its {@code meta.properties} file
 * identifies its cluster and node.
 *
 * @param clusterId the cluster id, 22 characters of base64url
 * @param nodeId the id of the node that owns the data
 * @param lock the directory lock, which is held until {@link #close}
 */
public record DataDirectory(FileLayer files, String clusterId, int nodeId, Registration lock)
        implements AutoCloseable {
    /**
     * The version of everything that a data directory or a backup contains. A release that stores a
     * new kind of record raises it, so that earlier releases refuse the data. Releases up to 0.5.0
     * wrote 1.
     */
    public static final int FORMAT_VERSION = 7;

    /**
     * The version of a log directory, and of a member's data directory until its cluster raises the
     * feature level.
     */
    static final int INITIAL_MEMBER_VERSION = 3;

    /** The working folder of a restore. While it exists, the data directory is incomplete. */
    public static final String RESTORING = "restoring";

    /** While this file exists, the data is neither a valid member's nor a single node's. */
    public static final String RECOVERING = "recovering";

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
    private static final String LOCK = "lock";

    /**
     * Locks and validates a data directory. A new directory is initialized with {@code clusterId}
     * if the node joins an existing cluster, and otherwise with a random cluster id. An older
     * format version is raised.
     *
     * @param where the name of the directory in error messages
     * @throws RefusedException if the directory is in use, is partly restored, has a newer format,
     *     or belongs to another cluster or node
     */
    public static DataDirectory open(
            FileLayer files,
            String where,
            int nodeId,
            @Nullable String clusterId,
            RandomGenerator random)
            throws IOException {
        return open(files, where, nodeId, clusterId, false, random);
    }

    /**
     * Like {@link #open}, for a member of a cluster. The directory's cluster id then only ties its
     * log directories to it, and the metadata has the id that clients see. A single node's
     * directory remains one until {@link #setMember}.
     */
    public static DataDirectory openAsMember(
            FileLayer files, String where, int nodeId, RandomGenerator random) throws IOException {
        return open(files, where, nodeId, null, true, random);
    }

    private static DataDirectory open(
            FileLayer files,
            String where,
            int nodeId,
            @Nullable String clusterId,
            boolean member,
            RandomGenerator random)
            throws IOException {
        if (files.exists(RESTORING)) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "a restore into the data directory "
                            + where
                            + " has not finished; if no restore is running, empty the directory and"
                            + " restore again");
        }
        int version = member ? INITIAL_MEMBER_VERSION : FORMAT_VERSION;
        Registration lock = lock(files, where);
        try {
            DirectoryProperties properties = DirectoryProperties.read(files, where);
            if (properties == null) {
                String fresh = clusterId == null ? newClusterId(random) : clusterId;
                DirectoryProperties.write(files, version, member, fresh, nodeId, null);
                PrivateFolders.close(files);
                return new DataDirectory(files, fresh, nodeId, lock);
            }
            checkMembership(properties, where, member);
            String found = check(properties, where, nodeId, clusterId);
            var opened = new DataDirectory(files, found, nodeId, lock);
            PrivateFolders.close(files);
            opened.raiseFormatVersion(properties.isOfMember() ? version : FORMAT_VERSION, where);
            return opened;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Makes earlier releases refuse this directory, unless it has that version already. May block.
     *
     * @param where the name of the directory in messages
     */
    public synchronized void raiseFormatVersion(int version, String where) throws IOException {
        DirectoryProperties properties = DirectoryProperties.read(files, where);
        if (properties != null && properties.version() < version) {
            DirectoryProperties.write(
                    files, version, properties.isOfMember(), clusterId, nodeId, null);
            LOG.info(
                    "Raised the format version of {} from {} to {}; earlier releases cannot open it"
                            + " any more",
                    where,
                    properties.version(),
                    version);
        }
    }

    /** Returns the format version of a directory, or 0 if it has no data. May block. */
    public static int formatVersion(FileLayer files, String where) throws IOException {
        DirectoryProperties properties = DirectoryProperties.read(files, where);
        return properties == null ? 0 : properties.version();
    }

    /** Returns true if a directory has been used by a member of a cluster. May block. */
    public static boolean isOfMember(FileLayer files, String where) throws IOException {
        DirectoryProperties properties = DirectoryProperties.read(files, where);
        return properties != null && properties.isOfMember();
    }

    /** Refuses the directory of a member, as {@link #open} does. Changes no file. May block. */
    public static void requireSingleNode(FileLayer files, String where) throws IOException {
        DirectoryProperties properties = DirectoryProperties.read(files, where);
        if (properties != null) {
            checkMembership(properties, where, false);
        }
    }

    /** Makes this a member's directory or a single node's, durably. May block. */
    public synchronized void setMember(boolean member) throws IOException {
        DirectoryProperties.write(files, FORMAT_VERSION, member, clusterId, nodeId, null);
    }

    /**
     * Returns 16 random bytes encoded as base64url. The result never starts with a hyphen, which a
     * command line would treat as an option.
     */
    public static String newClusterId(RandomGenerator random) {
        byte[] bytes = new byte[16];
        String id;
        do {
            random.nextBytes(bytes);
            id = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        } while (id.startsWith("-"));
        return id;
    }

    /**
     * Locks the directory of a broker node, which holds nothing that must last.
     *
     * @throws RefusedException if it is in use or has another node's data
     */
    public static Registration lockForBrokerNode(FileLayer files, String where) throws IOException {
        if (DirectoryProperties.read(files, where) != null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    where
                            + " holds the data of a member or a single node; start a broker node"
                            + " with an empty --data directory");
        }
        Registration lock = lock(files, where);
        PrivateFolders.close(files);
        return lock;
    }

    private static Registration lock(FileLayer files, String where) {
        try {
            return files.lock(LOCK);
        } catch (FileSystemException e) {
            throw new RefusedException(
                    Reason.STORAGE_FAILED,
                    "the data directory %s cannot be written: %s; give the broker's user access to it, or start with another --data directory"
                            .formatted(where, PlainFailure.text(e)));
        } catch (IOException e) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "the data directory %s is in use by another Mortise: %s; stop the other process. A second broker needs another --data directory, and other ports in its --conf"
                            .formatted(where, PlainFailure.text(e)));
        }
    }

    private static void checkMembership(
            DirectoryProperties properties, String where, boolean member) {
        if (properties.isOfMember() && !member) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    where
                            + " belongs to a member of a cluster, but mortise.yaml has no section"
                            + " 'cluster'; add it again. To run a single node with this data,"
                            + " see 'mortise cluster recover --help'");
        }
    }

    private static String check(
            DirectoryProperties properties, String where, int nodeId, @Nullable String clusterId) {
        int node = properties.number(DirectoryProperties.NODE_ID);
        if (node != nodeId) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    where
                            + " holds the data of node "
                            + node
                            + ", but this broker is configured as node "
                            + nodeId);
        }
        if (properties.optional(DirectoryProperties.DIRECTORY_ID) != null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    where
                            + " is a log directory of node "
                            + node
                            + ", not its data directory; pass that node's data directory to --data,"
                            + " and list this directory in logs.directories");
        }
        String cluster = properties.text(DirectoryProperties.CLUSTER_ID);
        if (clusterId != null && !cluster.equals(clusterId)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    where
                            + " belongs to cluster "
                            + cluster
                            + ", but this broker is configured for cluster "
                            + clusterId);
        }
        return cluster;
    }

    @Override
    public void close() {
        lock.close();
    }
}
