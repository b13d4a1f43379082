// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.internal.connection.PowerOfTwoBufferPool;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.drivers.DriverCleanup;

import org.bson.ByteBuf;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.stream.Stream;

class DriverThreadsTest {
    /** With a loader of its own, as a bundle has: the thread begins once per loader. */
    @Test
    void noneIsLeftWhenThePluginStops() throws Exception {
        URL[] jars =
                Stream.of(
                                DriverCleanup.class,
                                PowerOfTwoBufferPool.class,
                                ByteBuf.class,
                                Logger.class)
                        .map(it -> it.getProtectionDomain().getCodeSource().getLocation())
                        .toArray(URL[]::new);
        List<Thread> others = pruners().toList();
        try (var loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            Class.forName(PowerOfTwoBufferPool.class.getName(), true, loader);
            List<Thread> own = pruners().filter(it -> !others.contains(it)).toList();
            assertThat(own).hasSize(1);
            loader.loadClass(DriverCleanup.class.getName())
                    .getMethod("stopMongoDbThread")
                    .invoke(null);
            ConnectorBroker.await(
                    () -> !own.getFirst().isAlive(), () -> "the driver's thread lives");
        }
    }

    private static Stream<Thread> pruners() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(it -> it.getName().startsWith("BufferPoolPruner"));
    }
}
