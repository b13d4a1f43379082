// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;

/**
 * Deregisters the JDBC drivers of this class's loader, which would otherwise keep the loader alive
 * forever. DriverManager allows this only to a caller that can load the driver.
 */
public final class DriverSweeper implements Runnable {
    private static final String MYSQL_CLEANUP =
            "com.mysql.cj.jdbc.AbandonedConnectionCleanupThread";

    @Override
    public void run() {
        ClassLoader own = DriverSweeper.class.getClassLoader();
        boolean mysql = false;
        // This call registers this loader's copy of each driver that another plugin has registered.
        var _ = DriverManager.getDrivers();
        for (Driver driver : DriverManager.drivers().toList()) {
            if (own.equals(driver.getClass().getClassLoader())) {
                mysql |= driver.getClass().getName().startsWith("com.mysql.");
                try {
                    DriverManager.deregisterDriver(driver);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
        if (mysql) {
            try {
                Class.forName(MYSQL_CLEANUP, true, own).getMethod("uncheckedShutdown").invoke(null);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot stop the MySQL driver's thread", e);
            }
        }
    }
}
