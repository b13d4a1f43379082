// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/**
 * Registers a bundle's JDBC drivers for the duration of a run. {@link DriverManager} looks for
 * drivers only once in a process, so it would miss those of later runs, and it would keep the
 * classes of earlier ones in memory.
 */
final class JdbcDrivers {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcDrivers.class);
    private static final String SERVICE_FILE = "META-INF/services/java.sql.Driver";

    private JdbcDrivers() {}

    /** Loads the drivers that the bundle lists as services. Each registers itself. */
    static void register(ClassLoader bundle, String title) {
        if (!hasDrivers(bundle)) {
            return;
        }
        findDriversOfApplication();
        try {
            for (Driver driver : ServiceLoader.load(Driver.class, bundle)) {
                LOG.debug("{} has the JDBC driver {}", title, driver.getClass().getName());
            }
        } catch (ServiceConfigurationError | LinkageError failed) {
            LOG.warn("Cannot load a JDBC driver of {}", title, failed);
        }
    }

    /** Deregisters all drivers whose classes the bundle has defined. */
    static void deregister(ClassLoader bundle, String title) {
        if (!hasDrivers(bundle)) {
            return;
        }
        try {
            var constructor = new CallerLoader(bundle).defineRemoval().getDeclaredConstructor();
            constructor.setAccessible(true);
            ((Runnable) constructor.newInstance()).run();
        } catch (IOException
                | ReflectiveOperationException
                | RuntimeException
                | LinkageError failed) {
            LOG.warn(
                    "Cannot deregister the JDBC drivers of {}; its classes stay loaded until the"
                            + " broker restarts",
                    title,
                    failed);
        }
    }

    private static boolean hasDrivers(ClassLoader bundle) {
        return bundle.getResource(SERVICE_FILE) != null;
    }

    /**
     * Makes the one search of DriverManager find the drivers of an application that embeds the
     * broker.
     */
    private static void findDriversOfApplication() {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(JdbcDrivers.class.getClassLoader());
        try {
            var _ = DriverManager.getDrivers();
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    /**
     * A child of the bundle's loader. DriverManager shows a driver only to a caller whose class
     * loader can load it, so {@link Removal} is defined here.
     */
    private static final class CallerLoader extends ClassLoader {
        CallerLoader(ClassLoader bundle) {
            super(bundle);
        }

        Class<?> defineRemoval() throws IOException {
            String name = Removal.class.getName();
            try (InputStream in =
                    Removal.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
                byte[] bytes = Objects.requireNonNull(in, name).readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            }
        }
    }

    /** Deregisters the drivers of its loader's parent. Must refer to nothing but the JDK. */
    static final class Removal implements Runnable {
        @Override
        public void run() {
            ClassLoader bundle = Objects.requireNonNull(getClass().getClassLoader()).getParent();
            // This call registers the bundle's copy of each driver that another loader has
            // registered.
            var _ = DriverManager.getDrivers();
            for (Driver driver : DriverManager.drivers().toList()) {
                if (Objects.equals(bundle, driver.getClass().getClassLoader())) {
                    try {
                        DriverManager.deregisterDriver(driver);
                    } catch (SQLException failed) {
                        throw new IllegalStateException(failed);
                    }
                }
            }
        }
    }
}
