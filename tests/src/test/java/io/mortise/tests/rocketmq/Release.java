// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The releases of RocketMQ's remoting client, each of which runs the same {@link Applications}. */
enum Release {
    V4(new OldClient()),
    V5(Release.class.getClassLoader());

    @SuppressWarnings("ImmutableEnumChecker") // as every class loader, it fills as it is used
    private final ClassLoader loader;

    Release(ClassLoader loader) {
        this.loader = loader;
    }

    /** Runs the method of that name against a name server. */
    void run(String application, String address) throws Throwable {
        run(application, address, application + "-" + this);
    }

    /** The same with another name for its topic and group. */
    void run(String application, String address, String name) throws Throwable {
        Class<?> type = loader.loadClass(Applications.class.getName());
        try (var instance =
                (AutoCloseable)
                        type.getConstructor(String.class, String.class)
                                .newInstance(address, name)) {
            type.getMethod(application).invoke(instance);
        } catch (InvocationTargetException failed) {
            throw failed.getCause();
        }
    }

    /** Has the 4.x client, and copies of its own of the classes that use it. */
    private static final class OldClient extends URLClassLoader {
        private static final List<String> OWN =
                List.of(
                        "org.apache.rocketmq.",
                        Applications.class.getName(),
                        RocketClients.class.getName());

        OldClient() {
            super(
                    new URL[] {Release.class.getProtectionDomain().getCodeSource().getLocation()},
                    Release.class.getClassLoader());
            try (Stream<Path> jars = Files.list(Path.of("target", "rocketmq4"))) {
                for (Path jar : jars.toList()) {
                    addURL(jar.toUri().toURL());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve)
                throws ClassNotFoundException {
            if (OWN.stream().noneMatch(name::startsWith)) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
