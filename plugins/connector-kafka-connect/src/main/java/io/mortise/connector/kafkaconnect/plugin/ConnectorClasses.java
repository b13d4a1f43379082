// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.runtime.isolation.PluginUtils;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Finds the connectors of a plugin: those that its service files name (KIP-898), and its classes
 * that are called {@code ...Connector}.
 */
final class ConnectorClasses {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorClasses.class);
    private static final String SERVICES = "META-INF/services/";
    private static final String CLASS = "Connector.class";

    private ConnectorClasses() {}

    static List<Class<? extends Connector>> find(List<Path> jars, ClassLoader loader)
            throws IOException {
        NavigableSet<String> names = new TreeSet<>();
        for (Path jar : jars) {
            try (JarFile file = new JarFile(jar.toFile(), false)) {
                services(file, SourceConnector.class, names);
                services(file, SinkConnector.class, names);
                byName(file, names);
            } catch (IOException damaged) {
                throw new IOException(jar.getFileName() + ": " + damaged.getMessage(), damaged);
            }
        }
        return load(names, loader);
    }

    private static void services(JarFile jar, Class<?> kind, NavigableSet<String> into)
            throws IOException {
        JarEntry entry = jar.getJarEntry(SERVICES + kind.getName());
        if (entry == null) {
            return;
        }
        try (InputStream in = jar.getInputStream(entry)) {
            new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .forEach(into::add);
        }
    }

    private static void byName(JarFile jar, NavigableSet<String> into) {
        for (Enumeration<JarEntry> all = jar.entries(); all.hasMoreElements(); ) {
            String name = all.nextElement().getName();
            if (name.endsWith(CLASS) && !name.startsWith("META-INF/")) {
                String type =
                        name.substring(0, name.length() - ".class".length()).replace('/', '.');
                if (PluginUtils.shouldLoadInIsolation(type)) {
                    into.add(type);
                }
            }
        }
    }

    private static List<Class<? extends Connector>> load(
            NavigableSet<String> names, ClassLoader loader) {
        List<Class<? extends Connector>> found = new ArrayList<>();
        for (String name : names) {
            try {
                Class<?> type = Class.forName(name, false, loader);
                if (isOne(type)) {
                    found.add(type.asSubclass(Connector.class));
                }
            } catch (ClassNotFoundException | LinkageError broken) {
                LOG.atLevel(name.matches(".*(Sink|Source)Connector") ? Level.WARN : Level.DEBUG)
                        .log(
                                "Cannot load class {} of plugin {}: {}",
                                name,
                                loader.getName(),
                                broken.toString());
            }
        }
        return found;
    }

    private static boolean isOne(Class<?> type) {
        boolean connects =
                SourceConnector.class.isAssignableFrom(type)
                        || SinkConnector.class.isAssignableFrom(type);
        if (!connects
                || !Modifier.isPublic(type.getModifiers())
                || Modifier.isAbstract(type.getModifiers())) {
            return false;
        }
        try {
            return Modifier.isPublic(type.getConstructor().getModifiers());
        } catch (NoSuchMethodException abstractInSpirit) {
            return false;
        }
    }
}
