// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/**
 * A source that copies the topics of another cluster with their names, partitions and offsets. The
 * broker creates these topics, and refuses all other writers until they are promoted. The tasks run
 * on the active node, and formats, transforms and {@code errors.tolerance} are refused.
 *
 * @since 1.1
 */
@ConsumerType
public interface LinkConnector extends SourceConnector {
    @Override
    LinkTask task(TaskContext context);

    /** Returns a connection to the remote cluster that is not established yet. */
    LinkRemote remote(TaskContext context);

    /**
     * Returns the codec of the stored batches: {@code none}, {@code gzip}, {@code snappy}, {@code
     * lz4} or {@code zstd}; or {@code source} for {@link LinkTask#sourceCompression}.
     */
    String compression(Settings settings);

    /**
     * Returns true if the user allows the remote cluster to delete copied records, by advancing a
     * start offset or by changing a topic's retention or compaction.
     */
    boolean followsDeletions(Settings settings);

    /**
     * Returns true if the user accepts the remote cluster's word for a message's publisher and
     * routing. Only then is {@link LinkTask#isBrokerBuilt} called, and the link's author needs the
     * right to alter the cluster.
     */
    default boolean trustsSource(Settings settings) {
        return false;
    }

    /**
     * Returns the registry whose schemas the broker copies before the records that name them, or
     * null. If there is one, the link's author needs the right to alter the cluster.
     *
     * @since 1.5
     */
    default @Nullable RemoteRegistry schemaRegistry(Settings settings) {
        return null;
    }

    /**
     * Returns true if the settings select a topic of this name, whether or not the remote cluster
     * has one. The broker refuses a return that would leave the records of such a topic behind.
     *
     * @since 1.2
     */
    default boolean selects(Settings settings, String topic) {
        return false;
    }

    /**
     * Returns the groups whose offsets follow the source, as names or as prefixes that end in
     * {@code *}. The broker checks the rights of the link's author to them.
     */
    List<String> groups(Settings settings);

    /**
     * Reads the access rules of the remote cluster, for an operator to review. This method may
     * block, and is interrupted if it takes too long.
     */
    SourceAccess access(TaskContext context) throws Exception;

    /**
     * Who may do what in the remote cluster.
     *
     * @param omissions sentences that name what no rule can carry, such as passwords and quotas
     */
    record SourceAccess(List<Rule> rules, List<String> omissions) {
        public SourceAccess {
            rules = List.copyOf(rules);
            omissions = List.copyOf(omissions);
        }
    }

    /** An access rule, with the fields and values that it has in a manifest. */
    record Rule(
            String effect,
            String principal,
            String host,
            String resource,
            String patternType,
            String pattern,
            String operation) {}

    @Override
    default TaskPlacement placement(Settings settings) {
        return TaskPlacement.ACTIVE_NODE;
    }
}
