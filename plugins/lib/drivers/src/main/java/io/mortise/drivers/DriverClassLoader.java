// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.drivers;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A class loader for jars that users supply and that may contain database drivers. Thread-safe. */
public class DriverClassLoader extends URLClassLoader {
    private static final Logger LOG = LoggerFactory.getLogger(DriverClassLoader.class);

    static {
        registerAsParallelCapable();
    }

    public DriverClassLoader(String name, List<URL> jars, ClassLoader parent) {
        super(name, jars.toArray(URL[]::new), parent);
    }

    /**
     * Returns the jars in a folder, sorted by name, and then the verified jars of its {@linkplain
     * InstalledJar lists}. A folder that does not exist has none.
     */
    public static List<URL> jarsIn(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        List<URL> jars = new ArrayList<>();
        List<URL> installed = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.sorted().toList()) {
                if (file.toString().toLowerCase(Locale.ROOT).endsWith(".jar")) {
                    jars.add(file.toUri().toURL());
                } else if (InstalledJar.isList(file)) {
                    installed.addAll(verifiedJars(file));
                }
            }
        }
        jars.addAll(installed);
        return jars;
    }

    /** Appends the jars that this loader does not have yet. */
    final void addJars(List<URL> jars) {
        jars.forEach(this::addURL);
    }

    /** Returns no jars if one is damaged, so that the drivers of other lists remain usable. */
    private static List<URL> verifiedJars(Path list) {
        try {
            List<URL> jars = new ArrayList<>();
            for (InstalledJar jar : InstalledJar.readList(list)) {
                jar.verify();
                jars.add(jar.file().toUri().toURL());
            }
            return jars;
        } catch (IOException damaged) {
            LOG.warn("Ignoring {}: {}", list, damaged.getMessage());
            return List.of();
        }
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

    /** Returns this loader's own copy of a class of the plugin, which can see the drivers. */
    protected final Class<?> copyOf(String name) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            String file = "/" + name.replace('.', '/') + ".class";
            try (InputStream in = DriverClassLoader.class.getResourceAsStream(file)) {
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

    /**
     * Deregisters this loader's JDBC drivers and stops the threads of its drivers, which would keep
     * the loader alive. Call it before {@link #close}. Failures are logged.
     */
    public final void releaseDrivers() {
        try {
            copyOf(DriverDeregistration.class.getName())
                    .asSubclass(Runnable.class)
                    .getConstructor()
                    .newInstance()
                    .run();
        } catch (ReflectiveOperationException | RuntimeException e) {
            DriverCleanup.warn("deregister the JDBC drivers of " + getName(), e);
        }
        DriverCleanup.stopThreads(this::definedClass);
    }

    private @Nullable Class<?> definedClass(String name) {
        Class<?> loaded = findLoadedClass(name);
        return loaded != null && equals(loaded.getClassLoader()) ? loaded : null;
    }
}
