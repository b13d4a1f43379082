// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import java.util.List;

/**
 * One generation of a connector's tasks, from start to stop. May be used from any thread, but only
 * one thread at a time may stop or restart the tasks.
 */
public interface ConnectorTasks {
    /** Stops all tasks, and blocks until they have ended or the timeout expires. */
    void end();

    ConnectorStatus status();

    /**
     * Restarts one task. Blocks.
     *
     * @return false if the caller must restart all tasks instead, to fence the old one
     */
    default boolean restart(int index) {
        return false;
    }

    /** See {@link SinkRunner#estimatesPositions}. */
    default boolean estimatesPositions() {
        return false;
    }

    /** See {@link TaskRunner#replay}. The first task replays for all. */
    void replay();

    default List<String> warnings() {
        return List.of();
    }
}
