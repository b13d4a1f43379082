// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.drivers;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Method;
import java.util.function.Function;

/** Releases the drivers in a plugin's own bundle, which would keep its classes loaded. */
public final class DriverCleanup {
    private static final Logger LOG = LoggerFactory.getLogger(DriverCleanup.class);
    private static final String MYSQL_THREAD = "com.mysql.cj.jdbc.AbandonedConnectionCleanupThread";
    private static final String MONGODB_POOL =
            "com.mongodb.internal.connection.PowerOfTwoBufferPool";

    private DriverCleanup() {}

    /**
     * Deregisters the bundle's JDBC drivers. Existing instances remain usable. Does nothing on an
     * application's class path, whose drivers the application may use too.
     */
    public static void deregisterJdbcDrivers() {
        if (!ClassLoader.getSystemClassLoader().equals(DriverCleanup.class.getClassLoader())) {
            new DriverDeregistration().run();
        }
    }

    /** Stops the thread of the bundle's MongoDB driver, which outlives all its clients. */
    public static void stopMongoDbThread() {
        try {
            stopPruning(Class.forName(MONGODB_POOL));
        } catch (ClassNotFoundException e) {
            warn("find the MongoDB driver's buffer pool", e);
        }
    }

    /** Stops the threads of the drivers whose classes the function returns by name. */
    static void stopThreads(Function<String, @Nullable Class<?>> loadedClasses) {
        Class<?> mysql = loadedClasses.apply(MYSQL_THREAD);
        if (mysql != null) {
            try {
                mysql.getMethod("uncheckedShutdown").invoke(null);
            } catch (ReflectiveOperationException e) {
                warn("stop the MySQL driver's cleanup thread", e);
            }
        }
        Class<?> pool = loadedClasses.apply(MONGODB_POOL);
        if (pool != null) {
            stopPruning(pool);
        }
    }

    private static void stopPruning(Class<?> pool) {
        try {
            Method disable = pool.getDeclaredMethod("disablePruning");
            disable.setAccessible(true); // The driver has no public API for this.
            disable.invoke(pool.getField("DEFAULT").get(null));
        } catch (ReflectiveOperationException e) {
            warn("stop the MongoDB driver's buffer pruning thread", e);
        }
    }

    static void warn(String action, Exception cause) {
        LOG.warn("Cannot {}; its classes stay loaded until the broker restarts", action, cause);
    }
}
