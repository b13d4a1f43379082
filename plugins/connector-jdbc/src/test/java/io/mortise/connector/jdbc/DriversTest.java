// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.drivers.DriverKind;
import io.mortise.drivers.Drivers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.File;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.stream.Stream;

/** Drivers out of a folder, for a plugin that has none on its class path. */
class DriversTest {
    private static final List<String> PATH =
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)).toList();

    @ParameterizedTest
    @CsvSource({
        "MYSQL, mysql-connector-j, com.mysql:mysql-connector-j",
        "MARIADB, mariadb-java-client, org.mariadb.jdbc:mariadb-java-client"
    })
    void aJarInTheFolderIsFoundAndNothingOfItStays(
            String kind, String jar, String coordinates, @TempDir Path folder) throws Exception {
        try (URLClassLoader plugin = pluginLoader()) {
            Class<?> type = plugin.loadClass(Drivers.class.getName());
            Object drivers = type.getConstructor(Path.class).newInstance(folder);
            Class<?> kinds = plugin.loadClass(DriverKind.class.getName());
            Object wanted = kinds.getMethod("valueOf", String.class).invoke(null, kind);
            var lease = type.getMethod("lease", kinds);
            assertThatThrownBy(() -> lease.invoke(drivers, wanted))
                    .isInstanceOf(InvocationTargetException.class)
                    .cause()
                    .hasMessageContaining(coordinates)
                    .hasMessageContaining(folder.toString());

            Path brought =
                    Path.of(PATH.stream().filter(it -> it.contains(jar)).findAny().orElseThrow());
            Files.copy(brought, folder.resolve(brought.getFileName()));
            WeakReference<ClassLoader> loader = use(lease.invoke(drivers, wanted), kind);
            ConnectorBroker.await(
                    () -> {
                        System.gc();
                        return loader.get() == null;
                    },
                    () -> "classes of the driver stay");
        }
    }

    @Test
    void anUnusedBundledDriverIsNotLeftRegistered() throws Exception {
        Class.forName(DriverKind.POSTGRESQL.className()); // as another plugin does
        WeakReference<ClassLoader> loader = startAndStopPlugin();
        ConnectorBroker.await(
                () -> {
                    System.gc();
                    return loader.get() == null;
                },
                () -> "classes of the plugin stay");
    }

    private static WeakReference<ClassLoader> startAndStopPlugin() throws Exception {
        try (URLClassLoader plugin = pluginLoader()) {
            plugin.loadClass(Drivers.class.getName())
                    .getConstructor(Path.class)
                    .newInstance(Path.of("none"));
            return new WeakReference<>(plugin);
        }
    }

    private static URLClassLoader pluginLoader() throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : PATH) {
            if (!entry.contains("mysql-connector") && !entry.contains("mariadb-java")) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Has a driver do what it starts threads and registers itself for. */
    private static WeakReference<ClassLoader> use(Object lease, String kind) throws Exception {
        try (var leased = (AutoCloseable) lease) {
            var driver = (Driver) leased.getClass().getMethod("driver").invoke(leased);
            String url = "jdbc:" + kind.toLowerCase(Locale.ROOT) + "://127.0.0.1:1/x";
            assertThatThrownBy(() -> driver.connect(url, new Properties()))
                    .isInstanceOf(SQLException.class);
            return new WeakReference<>(driver.getClass().getClassLoader());
        }
    }
}
