// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import io.mortise.drivers.DriverClassLoader;
import io.mortise.drivers.DriverCleanup;
import io.mortise.drivers.DriverKind;

import org.apache.kafka.connect.source.SourceConnector;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Provides the class loaders for Debezium's connectors. Drivers that cannot be shipped because of
 * their licence are loaded from jars that the user puts into a folder.
 */
public final class Drivers implements AutoCloseable {
    private final Path folder;
    private final Map<Database, DriverLoader> loaders = new EnumMap<>(Database.class);

    public Drivers(Path folder) {
        this.folder = folder;
    }

    /**
     * Returns the class loader for a database's connector and driver.
     *
     * @throws IllegalStateException if the driver is missing
     */
    public ClassLoader loader(Database database) {
        return switch (database) {
            case POSTGRESQL, MONGODB -> Drivers.class.getClassLoader();
            case MYSQL -> withDriver(database, DriverKind.MYSQL, "mysql-connector-j");
            case MARIADB -> withDriver(database, DriverKind.MARIADB, "mariadb-java-client");
        };
    }

    private synchronized ClassLoader withDriver(Database database, DriverKind driver, String jar) {
        DriverLoader known = loaders.get(database);
        if (known != null) {
            return known;
        }
        var loader = new DriverLoader(jars(), Drivers.class.getClassLoader());
        try {
            Class.forName(driver.className(), true, loader); // Debezium needs the driver registered
        } catch (ClassNotFoundException e) {
            close(loader);
            throw new IllegalStateException(
                    "%s's driver is missing, because its licence does not allow shipping it with Mortise: run '%s', or put %s-VERSION.jar from Maven Central into %s, and start the connector again"
                            .formatted(
                                    database.title(),
                                    driver.installCommand(),
                                    jar,
                                    folder.toAbsolutePath().normalize()),
                    e);
        }
        loaders.put(database, loader);
        return loader;
    }

    private List<URL> jars() {
        try {
            return DriverClassLoader.jarsIn(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates an instance of Debezium's connector for a database. */
    public static SourceConnector connector(Database database, ClassLoader loader) {
        try {
            return loader.loadClass(database.connectorClass())
                    .asSubclass(SourceConnector.class)
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(database.connectorClass(), e);
        }
    }

    @Override
    public synchronized void close() {
        DriverCleanup.deregisterJdbcDrivers();
        for (DriverLoader loader : loaders.values()) {
            loader.releaseDrivers();
            close(loader);
        }
        loaders.clear();
        DriverCleanup.stopMongoDbThread();
    }

    private static void close(DriverLoader loader) {
        try {
            loader.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
