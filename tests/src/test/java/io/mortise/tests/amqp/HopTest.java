// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/**
 * Runs {@link HopRequests} with two versions of Hop, RabbitMQ's Java client for the management API.
 */
class HopTest {
    @Test
    void currentVersion(@TempDir Path data) throws Exception {
        run(data, HopRequests.class, "run", "runAdditions");
    }

    @Test
    void oldVersion(@TempDir Path data) throws Exception {
        try (var loader = new OldHop()) {
            run(data, loader.loadClass(HopRequests.class.getName()), "run");
        }
    }

    private static void run(Path data, Class<?> requests, String... methods) throws Exception {
        try (var broker = AmqpBroker.startWithUsers(data);
                Connection connection = broker.connect();
                Channel channel = connection.createChannel()) {
            channel.basicConsume(channel.queueDeclare().getQueue(), true, (_, _) -> {}, _ -> {});
            String url =
                    "http://guest:guest@127.0.0.1:"
                            + broker.broker().port("amqp-management")
                            + "/api/";
            for (String method : methods) {
                requests.getMethod(method, String.class).invoke(null, url);
            }
        }
    }

    /** Loads Hop from the jar that the build has copied, and links the requests to it. */
    private static final class OldHop extends URLClassLoader {
        OldHop() throws Exception {
            super(
                    new URL[] {
                        Path.of("target", "hop-old", "http-client.jar").toUri().toURL(),
                        HopTest.class.getProtectionDomain().getCodeSource().getLocation()
                    },
                    HopTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("com.rabbitmq.http.")
                    && !name.equals(HopRequests.class.getName())) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }
    }
}
