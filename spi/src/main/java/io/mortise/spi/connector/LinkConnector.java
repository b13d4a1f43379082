// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A source that copies the topics of another cluster with their names, partitions and offsets. The
 * broker creates these topics, and refuses all other writers until the link is deleted. The tasks
 * run on the active node, and formats, transforms and {@code errors.tolerance} are refused.
 *
 * @since 1.1
 */
@ConsumerType
public interface LinkConnector extends SourceConnector {
    @Override
    LinkTask task(TaskContext context);

    /**
     * Returns the codec of the stored batches: {@code none}, {@code gzip}, {@code snappy}, {@code
     * lz4} or {@code zstd}.
     */
    String compression(Settings settings);

    /**
     * Returns true if the user allows the remote cluster to delete copied records, by advancing a
     * start offset or by changing a topic's retention or compaction.
     */
    boolean followsDeletions(Settings settings);

    @Override
    default TaskPlacement placement(Settings settings) {
        return TaskPlacement.ACTIVE_NODE;
    }
}
