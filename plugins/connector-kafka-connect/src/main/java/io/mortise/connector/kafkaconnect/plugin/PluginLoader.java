// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.plugin;

import io.mortise.drivers.DriverClassLoader;

import org.apache.kafka.connect.runtime.isolation.PluginUtils;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;

/**
 * The class loader of one Kafka Connect plugin. It searches the plugin's jars first, except for the
 * classes that Kafka's worker shares with all plugins (the API and slf4j). It then searches the
 * JDK, and finally the host, because plugins omit the libraries that a worker provides.
 */
final class PluginLoader extends DriverClassLoader {
    static {
        registerAsParallelCapable();
    }

    private final ClassLoader host;

    PluginLoader(String name, List<URL> jars, ClassLoader host) {
        super(name, jars, ClassLoader.getPlatformClassLoader());
        this.host = host;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> found = findLoadedClass(name);
            if (found == null) {
                boolean own = PluginUtils.shouldLoadInIsolation(name);
                found = own ? ownOrNull(name) : null;
                if (found == null) {
                    found = sharedOrNull(name);
                }
                if (found == null) {
                    // The plugin may contain a class that a worker shares but this host lacks.
                    found = own ? null : ownOrNull(name);
                }
                if (found == null) {
                    found = movedUtility(name);
                }
            }
            if (resolve) {
                resolveClass(found);
            }
            return found;
        }
    }

    private Class<?> movedUtility(String name) throws ClassNotFoundException {
        try {
            byte[] code = MovedUtilities.classFile(name, host);
            if (code == null) {
                throw new ClassNotFoundException(name);
            }
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private @Nullable Class<?> ownOrNull(String name) {
        try {
            return findClass(name);
        } catch (ClassNotFoundException absent) {
            return null;
        }
    }

    private @Nullable Class<?> sharedOrNull(String name) {
        try {
            return getParent().loadClass(name);
        } catch (ClassNotFoundException notOfJdk) {
            try {
                return host.loadClass(name);
            } catch (ClassNotFoundException absent) {
                return null;
            }
        }
    }

    @Override
    public @Nullable URL getResource(String name) {
        URL own = findResource(name);
        URL found = own == null ? getParent().getResource(name) : own;
        return found == null ? host.getResource(name) : found;
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        List<URL> found = new ArrayList<>(Collections.list(findResources(name)));
        found.addAll(Collections.list(getParent().getResources(name)));
        return found.isEmpty() ? host.getResources(name) : Collections.enumeration(found);
    }
}
