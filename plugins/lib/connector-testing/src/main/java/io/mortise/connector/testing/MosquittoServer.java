// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import io.mortise.spi.testing.FreePorts;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A real mosquitto on loopback that keeps its sessions. */
public class MosquittoServer implements AutoCloseable {

    private final Path folder = Files.createTempDirectory("mosquitto");
    private final int port = FreePorts.next();
    private ServerProcess server;

    /** Starts mosquitto with additional configuration lines. */
    public MosquittoServer(String... configuration) throws Exception {
        Files.writeString(
                folder.resolve("conf"),
                """
                listener %d 127.0.0.1
                allow_anonymous true
                user root
                persistence true
                persistence_location %s/
                max_queued_messages 0
                """
                                .formatted(port, folder)
                        + String.join("\n", configuration)
                        + "\n");
        server = launch();
    }

    private ServerProcess launch() throws Exception {
        String program = TestTools.program("mosquitto", "mosquitto").toString();
        return ServerProcess.start(
                folder, port, List.of(program, "-c", folder.resolve("conf").toString()));
    }

    public int port() {
        return port;
    }

    public String url() {
        return "tcp://127.0.0.1:" + port;
    }

    public void stop() throws Exception {
        server.close();
    }

    public void restart() throws Exception {
        server = launch();
    }

    @Override
    public void close() throws Exception {
        server.close();
        ServerProcess.delete(folder);
    }
}
