// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import java.util.List;

/** Decides on which nodes the tasks of connectors run. Thread-safe. */
public interface TaskLauncher {
    /** Runs all tasks on this node. */
    TaskLauncher LOCAL =
            new TaskLauncher() {
                @Override
                public ConnectorTasks start(TaskGroup group) {
                    return new LocalTasks(group);
                }

                @Override
                public List<String> waiting() {
                    return List.of();
                }
            };

    /** Starts the tasks of one generation of a connector. */
    ConnectorTasks start(TaskGroup group);

    /** Describes the connectors that no node can run. Never blocks. */
    List<String> waiting();
}
