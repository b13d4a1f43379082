// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.client;

import com.mongodb.internal.connection.PowerOfTwoBufferPool;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Method;

/** Stops the driver's background thread, which keeps running after all clients are closed. */
public final class DriverThreads {
    private static final Logger LOG = LoggerFactory.getLogger(DriverThreads.class);

    private DriverThreads() {}

    /** Stops the shared buffer pruning thread, which would keep the plugin's classes loaded. */
    public static void end() {
        try {
            Method end = PowerOfTwoBufferPool.class.getDeclaredMethod("disablePruning");
            end.setAccessible(true); // the driver has no public API for this
            end.invoke(PowerOfTwoBufferPool.DEFAULT);
        } catch (ReflectiveOperationException e) {
            LOG.warn(
                    "Cannot stop the MongoDB driver's buffer pruning thread; the plugin's classes"
                            + " stay loaded until the broker restarts",
                    e);
        }
    }
}
