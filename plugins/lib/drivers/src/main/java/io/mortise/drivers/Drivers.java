// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.drivers;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.DriverManager;
import java.util.List;

/**
 * Provides JDBC drivers. PostgreSQL's driver is bundled with the plugin. The MySQL and MariaDB
 * drivers may not be redistributed with it, and are looked up on the class path (of an application
 * that embeds the broker) and then in the jars of a folder. Those jars are loaded with the first
 * connection and released with the last, so none of their classes remain when the plugin stops.
 * Thread-safe.
 */
public final class Drivers {
    private static final Logger LOG = LoggerFactory.getLogger(Drivers.class);

    private final Path folder;
    private @Nullable DriverClassLoader loader;
    private int leases;

    /**
     * Creates a driver provider.
     *
     * @param folder the folder in which users put driver jars; need not exist
     */
    public Drivers(Path folder) {
        this.folder = folder;
        findDriversOfApplication();
        // The scan loads this plugin's copy of each driver that another plugin has registered.
        DriverCleanup.deregisterJdbcDrivers();
    }

    /**
     * Triggers DriverManager's one-time driver scan with the system class loader. With the plugin's
     * loader as context loader, the scan would register PostgreSQL's driver and prevent the
     * plugin's classes from being unloaded.
     */
    private static void findDriversOfApplication() {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        try {
            LOG.debug("{} drivers are registered", DriverManager.drivers().count());
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** A driver that remains usable until the lease is closed. */
    public final class Lease implements AutoCloseable {
        private final Driver driver;
        private boolean ofFolder;

        private Lease(Driver driver, boolean ofFolder) {
            this.driver = driver;
            this.ofFolder = ofFolder;
        }

        public Driver driver() {
            return driver;
        }

        @Override
        public void close() {
            if (ofFolder) {
                ofFolder = false;
                release();
            }
        }
    }

    /**
     * Leases the driver for a database product.
     *
     * @throws RefusedException if the driver is missing; the message explains how to install it
     */
    public Lease lease(DriverKind kind) {
        return lease(kind, "connection.url", "connector");
    }

    /**
     * Like {@link #lease(DriverKind)}, with the names that the message for a missing driver uses.
     *
     * @param urlSetting the name of the setting that holds the JDBC URL
     * @param owner what must be restarted after the driver is installed
     */
    public Lease lease(DriverKind kind, String urlSetting, String owner) {
        try {
            return new Lease(instance(kind, Drivers.class.getClassLoader()), false);
        } catch (ClassNotFoundException notOnTheClassPath) {
            return fromFolder(kind, urlSetting, owner);
        }
    }

    private static Driver instance(DriverKind kind, @Nullable ClassLoader from)
            throws ClassNotFoundException {
        try {
            Driver driver =
                    Class.forName(kind.className(), true, from)
                            .asSubclass(Driver.class)
                            .getDeclaredConstructor()
                            .newInstance();
            if (!(from instanceof DriverClassLoader)) {
                DriverCleanup.deregisterJdbcDrivers(); // A driver registers itself when loaded.
            }
            return driver;
        } catch (ClassNotFoundException e) {
            throw e;
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the JDBC driver " + kind.className() + " cannot be loaded: " + e);
        }
    }

    private synchronized Lease fromFolder(DriverKind kind, String urlSetting, String owner) {
        DriverClassLoader from = loader;
        if (from == null) {
            from =
                    new DriverClassLoader(
                            "mortise-jdbc-drivers", jars(), ClassLoader.getPlatformClassLoader());
            loader = from;
        } else if (from.findResource(kind.className().replace('.', '/') + ".class") == null) {
            from.addJars(jars()); // It may have been installed while another driver was in use.
        }
        leases++;
        try {
            return new Lease(instance(kind, from), true);
        } catch (ClassNotFoundException e) {
            release();
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    urlSetting
                            + " requires the JDBC driver for "
                            + kind.database()
                            + ", whose licence does not allow bundling it: run '"
                            + kind.installCommand()
                            + "', or put its jar (Maven: "
                            + kind.coordinates()
                            + ") into the folder "
                            + folder.toAbsolutePath().normalize()
                            + ", then restart the "
                            + owner);
        } catch (RuntimeException e) {
            release();
            throw e;
        }
    }

    private List<URL> jars() {
        try {
            return DriverClassLoader.jarsIn(folder);
        } catch (IOException e) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG, "the folder " + folder + " cannot be read: " + e);
        }
    }

    private synchronized void release() {
        DriverClassLoader unused = loader;
        if (--leases > 0 || unused == null) {
            return;
        }
        loader = null;
        unused.releaseDrivers();
        try {
            unused.close();
        } catch (IOException e) {
            LOG.debug("Cannot close the JDBC driver jars", e);
        }
    }
}
