// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.driver;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;

/** Deregisters the drivers of its own class loader and stops the MySQL driver's cleanup thread. */
public final class DriverRetirement implements Runnable {
    private static final String MYSQL_THREAD = "com.mysql.cj.jdbc.AbandonedConnectionCleanupThread";

    @Override
    public void run() {
        ClassLoader loader = DriverRetirement.class.getClassLoader();
        for (Driver driver : DriverManager.drivers().toList()) {
            if (loader.equals(driver.getClass().getClassLoader())) {
                deregister(driver);
            }
        }
        try {
            Class.forName(MYSQL_THREAD, true, loader).getMethod("uncheckedShutdown").invoke(null);
        } catch (ClassNotFoundException none) {
            return; // only MySQL's driver starts a thread
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot stop the MySQL driver's cleanup thread", e);
        }
    }

    private static void deregister(Driver driver) {
        try {
            DriverManager.deregisterDriver(driver);
        } catch (SQLException e) {
            throw new IllegalStateException("cannot deregister the JDBC driver", e);
        }
    }
}
