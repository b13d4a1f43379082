// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.drivers;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;

/**
 * Deregisters the JDBC drivers of this class's loader. {@link DriverManager} allows that only to a
 * caller that can load the driver, so each {@link DriverClassLoader} defines its own copy of this
 * class. It must therefore refer to nothing but the JDK.
 */
public final class DriverDeregistration implements Runnable {
    @Override
    public void run() {
        ClassLoader own = DriverDeregistration.class.getClassLoader();
        // This call registers this loader's copy of each driver that another loader has registered.
        var _ = DriverManager.getDrivers();
        for (Driver driver : DriverManager.drivers().toList()) {
            if (own.equals(driver.getClass().getClassLoader())) {
                try {
                    DriverManager.deregisterDriver(driver);
                } catch (SQLException e) {
                    throw new IllegalStateException("cannot deregister a JDBC driver", e);
                }
            }
        }
    }
}
