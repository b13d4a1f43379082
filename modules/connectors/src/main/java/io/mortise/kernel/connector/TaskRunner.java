// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.TaskStatus;

/** Runs one task of a connector on a {@link TaskThread}. Thread-safe. */
interface TaskRunner {
    /** Starts the task and returns immediately. Called once. */
    void start();

    /** Returns the task's thread, through which the task is stopped. */
    TaskThread thread();

    TaskStatus status();

    /**
     * Retries each existing dead letter once.
     *
     * @throws io.mortise.spi.RefusedException if the connector has no dead-letter topic, or the
     *     topic cannot be read at present
     */
    void replay();
}
