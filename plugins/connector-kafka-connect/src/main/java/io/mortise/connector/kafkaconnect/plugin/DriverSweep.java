// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.plugin;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;

/**
 * Deregisters the JDBC drivers of this class's loader. DriverManager allows this only to a caller
 * that can load the driver, so each plugin's loader defines its own copy of this class.
 */
public final class DriverSweep implements Runnable {
    @Override
    public void run() {
        ClassLoader mine = DriverSweep.class.getClassLoader();
        for (Driver driver : DriverManager.drivers().toList()) {
            if (mine.equals(driver.getClass().getClassLoader())) {
                try {
                    DriverManager.deregisterDriver(driver);
                } catch (SQLException refused) {
                    throw new IllegalStateException(refused);
                }
            }
        }
    }
}
