// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.util.List;

/**
 * Loads the JDBC drivers that the user supplies. It defines its own copies of Debezium's classes,
 * because classes defined by the plugin's loader cannot see those drivers.
 */
final class DriverLoader extends URLClassLoader {
    private static final List<String> DRIVERS = List.of("com.mysql.", "org.mariadb.");
    private static final List<String> USERS =
            List.of(
                    "io.debezium.",
                    "io.mortise.connector.debezium.columns.",
                    JournalSchemaHistory.class.getName(),
                    DriverSweeper.class.getName());

    static {
        registerAsParallelCapable();
    }

    DriverLoader(URL[] drivers, ClassLoader plugin) {
        super("debezium-drivers", drivers, plugin);
    }

    /**
     * Opens a resource without the JDK's jar cache, because the loader of the plugin's previous
     * version closes the cached jars.
     */
    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
        URL url = getResource(name);
        if (url == null) {
            return null;
        }
        try {
            URLConnection connection = url.openConnection();
            connection.setUseCaches(false);
            return connection.getInputStream();
        } catch (IOException e) {
            return null;
        }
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
            return driver ? findClass(name) : copy(name);
        }
    }

    private Class<?> copy(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = in.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
