// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.driver;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;

/**
 * Loads the driver jars that users install. Their classes can see the JDK but not the broker.
 *
 * <p>This loader defines its own copy of {@link DriverRetirement}, because {@link
 * java.sql.DriverManager} lets only code from a driver's own class loader deregister it.
 */
final class DriverLoader extends URLClassLoader {
    private static final String RETIREMENT = DriverRetirement.class.getName();

    DriverLoader(URL[] jars) {
        super("mortise-jdbc-drivers", jars, ClassLoader.getPlatformClassLoader());
    }

    /**
     * Bypasses the JDK's jar cache, because the loader of the previous plugin version closes cached
     * jars.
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
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (!name.equals(RETIREMENT)) {
            return super.findClass(name);
        }
        try (InputStream code =
                DriverRetirement.class.getResourceAsStream(
                        DriverRetirement.class.getSimpleName() + ".class")) {
            if (code == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = code.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** Deregisters the drivers and stops their threads, so that their classes can be unloaded. */
    void retire() throws IOException {
        try {
            ((Runnable) loadClass(RETIREMENT).getDeclaredConstructor().newInstance()).run();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot deregister the JDBC drivers", e);
        } finally {
            close();
        }
    }
}
