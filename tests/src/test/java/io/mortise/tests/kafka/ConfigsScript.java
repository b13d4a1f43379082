// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import io.mortise.connector.testing.ApacheKafka;

import org.apache.kafka.common.utils.internals.Exit;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The main class of {@code kafka-configs.sh}. It is part of Kafka's broker and needs Scala and
 * Log4j, so it runs in a class loader of its own.
 */
final class ConfigsScript implements AdminTool.Main, AutoCloseable {
    /** The name of {@link Exit} in the release that {@link ApacheKafka} downloads. */
    private static final String EXIT = "org.apache.kafka.common.utils.Exit";

    private final URLClassLoader loader;

    ConfigsScript() throws Exception {
        List<URL> jars = new ArrayList<>();
        try (var files = Files.newDirectoryStream(ApacheKafka.libraries(), "*.jar")) {
            for (Path jar : files) {
                jars.add(jar.toUri().toURL());
            }
        }
        loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        exitAsOurToolsDo();
    }

    private void exitAsOurToolsDo() throws ReflectiveOperationException {
        Class<?> procedure = loader.loadClass(EXIT + "$Procedure");
        Object ours =
                Proxy.newProxyInstance(
                        loader,
                        new Class<?>[] {procedure},
                        (_, _, arguments) -> {
                            Exit.exit((int) arguments[0]);
                            return null;
                        });
        loader.loadClass(EXIT).getMethod("setExitProcedure", procedure).invoke(null, ours);
    }

    @Override
    public void run(String[] arguments) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            loader.loadClass("kafka.admin.ConfigCommand")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
