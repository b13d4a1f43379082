// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.plugin;

import org.apache.kafka.connect.connector.Connector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.sql.Driver;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;

/**
 * A Kafka Connect plugin with its own class loader. The loader is closed once the plugin is retired
 * and no longer in use. Thread-safe.
 */
public final class ConnectPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectPlugin.class);

    /** The packages in which the short names of Kafka's own classes are resolved. */
    private static final List<String> KAFKAS =
            List.of(
                    "org.apache.kafka.connect.json.",
                    "org.apache.kafka.connect.storage.",
                    "org.apache.kafka.connect.converters.",
                    "org.apache.kafka.connect.transforms.",
                    "org.apache.kafka.connect.transforms.predicates.");

    private final PluginLoader loader;
    private final List<Class<? extends Connector>> connectors;
    private final Runnable closed;
    private int users;
    private boolean retired;
    private boolean driversKnown;

    private ConnectPlugin(
            PluginLoader loader, List<Class<? extends Connector>> connectors, Runnable closed) {
        this.closed = closed;
        this.loader = loader;
        this.connectors = connectors;
    }

    /**
     * Loads a plugin from its jars.
     *
     * @param closed called when the jars are no longer needed
     */
    static ConnectPlugin open(String title, List<Path> jars, ClassLoader host, Runnable closed)
            throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        var loader = new PluginLoader(title, urls, host);
        try {
            return new ConnectPlugin(loader, ConnectorClasses.find(jars, loader), closed);
        } catch (IOException | RuntimeException failed) {
            loader.close();
            throw failed;
        }
    }

    /** Returns the name of the plugin's file or folder. */
    public String title() {
        return loader.getName();
    }

    /** Returns the plugin's connector classes, sorted by name. */
    public List<Class<? extends Connector>> connectors() {
        return connectors;
    }

    /**
     * Runs {@code work} with the plugin's loader as the context class loader, and keeps the loader
     * open meanwhile.
     */
    public <T extends @Nullable Object> T call(Callable<T> work) throws Exception {
        Use use = use();
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return work.call();
        } finally {
            thread.setContextClassLoader(before);
            use.close();
        }
    }

    /** Returns a reference that keeps the plugin's loader open until the reference is closed. */
    public Use use() {
        synchronized (this) {
            if (retired && users == 0) {
                throw new IllegalStateException(title() + " was removed or replaced");
            }
            users++;
            if (!driversKnown) {
                driversKnown = true;
                registerDrivers();
            }
        }
        return new Use(this);
    }

    /**
     * Registers the plugin's JDBC drivers. DriverManager scans for drivers only once, and not in
     * this loader.
     */
    private void registerDrivers() {
        if (loader.findResource("META-INF/services/" + Driver.class.getName()) == null) {
            return;
        }
        Iterator<Driver> drivers = ServiceLoader.load(Driver.class, loader).iterator();
        boolean more = true;
        while (more) {
            try {
                more = drivers.hasNext();
                if (more) {
                    LOG.debug("{} has the driver {}", title(), drivers.next().getClass());
                }
            } catch (ServiceConfigurationError | LinkageError broken) {
                LOG.debug("Cannot load a JDBC driver of plugin {}: {}", title(), broken.toString());
            }
        }
    }

    private void leave() {
        boolean last;
        synchronized (this) {
            users--;
            last = retired && users == 0;
        }
        if (last) {
            close();
        }
    }

    /** Marks the plugin as removed or replaced. It is closed as soon as it is no longer in use. */
    void retire() {
        boolean last;
        synchronized (this) {
            last = !retired && users == 0;
            retired = true;
        }
        if (last) {
            close();
        }
    }

    private void close() {
        LoaderCleanup.remove(loader);
        try {
            loader.close();
        } catch (IOException failed) {
            LOG.warn("Cannot close a jar of plugin {}", title(), failed);
        }
        closed.run();
    }

    /**
     * Finds a class of the plugin or of Kafka by name. Kafka's classes may be given by their short
     * names.
     *
     * @return the class, or null if it is not found
     */
    public @Nullable Class<?> find(String name) {
        Class<?> found = load(name);
        if (found == null && !name.contains(".")) {
            for (String kafkas : KAFKAS) {
                found = found == null ? load(kafkas + name) : found;
            }
        }
        return found;
    }

    private @Nullable Class<?> load(String name) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException absent) {
            return null;
        }
    }

    /** A reference that keeps the plugin's class loader open. */
    public static final class Use implements AutoCloseable {
        private @Nullable ConnectPlugin used;

        private Use(ConnectPlugin used) {
            this.used = used;
        }

        @Override
        public void close() {
            ConnectPlugin left = used;
            used = null;
            if (left != null) {
                left.leave();
            }
        }
    }
}
