// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.TaskContext;

import java.util.List;

/** Creates the work of the tasks of links, which copy records with their offsets. */
public interface LinkTasks {
    /** The main loop of one task. */
    interface Copy extends TaskThread.Work {
        /** Returns the progress of each partition. Thread-safe. */
        List<PartitionLag> lag();

        /** Returns true if the task runs, and has recently read the source's ends. Thread-safe. */
        boolean knowsLag();
    }

    /** Opens a task. Called on its thread. */
    Copy open(
            TaskGroup group,
            LinkConnector link,
            TaskContext context,
            TaskThread thread,
            TaskCounts counts);
}
