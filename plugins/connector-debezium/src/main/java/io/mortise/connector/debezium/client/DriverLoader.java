// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import io.mortise.drivers.DriverClassLoader;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.List;

/**
 * Loads the JDBC drivers that the user supplies. It defines its own copies of Debezium's classes,
 * because classes defined by the plugin's loader cannot see those drivers.
 */
final class DriverLoader extends DriverClassLoader {
    private static final List<String> DRIVERS = List.of("com.mysql.", "org.mariadb.");
    private static final List<String> USERS =
            List.of(
                    "io.debezium.",
                    "io.mortise.connector.debezium.binlog.",
                    "io.mortise.connector.debezium.columns.",
                    JournalSchemaHistory.class.getName());

    static {
        registerAsParallelCapable();
    }

    DriverLoader(List<URL> drivers, ClassLoader plugin) {
        super("debezium-drivers", drivers, plugin);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean driver = DRIVERS.stream().anyMatch(name::startsWith);
        if (!driver && USERS.stream().noneMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            if (GtidRedirects.appliesTo(name)) {
                return redirectedCopyOf(name);
            }
            return driver ? findClass(name) : copyOf(name);
        }
    }

    private Class<?> redirectedCopyOf(String name) throws ClassNotFoundException {
        ClassLoader plugin = DriverLoader.class.getClassLoader();
        try (InputStream in = plugin.getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = GtidRedirects.apply(in.readAllBytes(), plugin);
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
