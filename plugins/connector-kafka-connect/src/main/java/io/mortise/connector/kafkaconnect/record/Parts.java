// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.record;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin.Use;
import io.mortise.connector.kafkaconnect.plugin.PluginFolders;

import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Creates the parts of a connector: its converters, transforms and predicates. A class is looked up
 * in the connector's own plugin and then in the others. Another plugin that supplies a class stays
 * loaded until this object is closed.
 */
public final class Parts implements AutoCloseable {
    private final ConnectPlugin own;
    private final PluginFolders others;
    private final Map<String, String> config;
    private final List<Use> uses = new ArrayList<>();
    private final Metrics metrics = new Metrics();
    private final List<AutoCloseable> made = new ArrayList<>();

    /**
     * Creates a factory for the parts of one connector.
     *
     * @param config the connector's configuration
     */
    public Parts(ConnectPlugin own, PluginFolders others, Map<String, String> config) {
        this.own = own;
        this.others = others;
        this.config = Map.copyOf(config);
    }

    /** The connector's configuration. */
    Map<String, String> config() {
        return config;
    }

    /** Returns the settings that begin with a part's name and a dot, without that prefix. */
    Map<String, Object> below(String name) {
        Map<String, Object> below = new HashMap<>();
        config.forEach(
                (key, value) -> {
                    if (key.startsWith(name + ".")) {
                        below.put(key.substring(name.length() + 1), value);
                    }
                });
        return below;
    }

    /** Returns the metrics for the connector, its tasks and its parts. */
    public PluginMetrics metrics() {
        return new PluginMetricsImpl(metrics, Map.of());
    }

    /**
     * Creates an instance of the class that {@code setting} names. It is closed with this object.
     *
     * @throws ConfigException if the class is missing, has the wrong type or cannot be instantiated
     */
    <T extends AutoCloseable> T make(String setting, Class<T> kind) {
        String name = config.getOrDefault(setting, "").strip();
        Class<?> found = find(name);
        if (found == null) {
            throw new ConfigException(
                    setting, name, "no plugin below plugin.path has this class; install one there");
        }
        if (!kind.isAssignableFrom(found)) {
            throw new ConfigException(setting, name, "it is not a " + kind.getSimpleName());
        }
        ClassLoader loader = own.find(name) == null ? found.getClassLoader() : null;
        try (LoaderSwap _ = swap(loader)) {
            T part = kind.cast(found.getDeclaredConstructor().newInstance());
            if (part instanceof Monitorable measured) {
                measured.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of("part", setting)));
            }
            return keep(loader == null ? part : inLoader(loader, kind, part));
        } catch (ReflectiveOperationException | LinkageError broken) {
            throw new ConfigException(setting, name, "it cannot be instantiated: " + broken);
        }
    }

    /** Registers a part to be closed with this object. */
    <T extends AutoCloseable> T keep(T part) {
        made.add(part);
        return part;
    }

    /**
     * Wraps a part from another plugin so that each call runs with that plugin's loader as the
     * context class loader, through which the part finds its classes.
     */
    private static <T> T inLoader(ClassLoader loader, Class<T> kind, T part) {
        InvocationHandler calls =
                (_, method, arguments) -> {
                    try (LoaderSwap _ = swap(loader)) {
                        return method.invoke(part, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getTargetException();
                    }
                };
        return kind.cast(
                Proxy.newProxyInstance(kind.getClassLoader(), new Class<?>[] {kind}, calls));
    }

    /** Restores the previous context class loader when it is closed. */
    private interface LoaderSwap extends AutoCloseable {
        @Override
        void close();
    }

    private static LoaderSwap swap(@Nullable ClassLoader loader) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader == null ? before : loader);
        return () -> thread.setContextClassLoader(before);
    }

    private @Nullable Class<?> find(String name) {
        Class<?> found = own.find(name);
        if (found != null) {
            return found;
        }
        for (ConnectPlugin other : others.plugins()) {
            Use use = other.use();
            found = other.find(name);
            if (found != null) {
                uses.add(use);
                return found;
            }
            use.close();
        }
        return null;
    }

    @Override
    public void close() {
        made.forEach(part -> Utils.closeQuietly(part, "converter, transform or predicate"));
        made.clear();
        metrics.close();
        uses.forEach(Use::close);
        uses.clear();
    }
}
