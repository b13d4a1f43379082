// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * An embedded Artemis without persistence or logins. It has a process of its own, because it needs
 * another version of Netty.
 */
final class ArtemisServer implements AutoCloseable {
    private static final String PROGRAM =
            """
            import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
            import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;

            void main(String[] arguments) throws Exception {
                var configuration = new ConfigurationImpl()
                        .setPersistenceEnabled(false)
                        .setSecurityEnabled(false)
                        .setJMXManagementEnabled(false)
                        .setMaxDiskUsage(-1)
                        .addAcceptorConfiguration("amqp", arguments[0]);
                new EmbeddedActiveMQ().setConfiguration(configuration).start();
                Thread.currentThread().join();
            }
            """;

    private final int port = FreePorts.next();
    private final ServerProcess process;

    ArtemisServer(Path folder) throws IOException, InterruptedException {
        Path libraries = TestTools.file(TestTools.servers().resolve("artemis/lib"));
        Files.writeString(folder.resolve("Artemis.java"), PROGRAM);
        process =
                ServerProcess.start(
                        folder,
                        port,
                        List.of(
                                System.getProperty("java.home") + "/bin/java",
                                "-Xmx256m",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                libraries + "/*",
                                "Artemis.java",
                                "tcp://127.0.0.1:" + port + "?protocols=AMQP"));
    }

    int port() {
        return port;
    }

    @Override
    public void close() throws InterruptedException {
        process.kill();
    }
}
