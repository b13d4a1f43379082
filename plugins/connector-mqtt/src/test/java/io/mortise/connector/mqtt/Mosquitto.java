// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A real mosquitto that keeps its sessions. */
final class Mosquitto implements AutoCloseable {
    private final Path folder = Files.createTempDirectory("mosquitto");
    private final int port = FreePorts.next();
    private ServerProcess server;

    /** Takes further lines of its configuration. */
    Mosquitto(String... configuration) throws Exception {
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

    int port() {
        return port;
    }

    String url() {
        return "tcp://127.0.0.1:" + port;
    }

    void publish(List<String> topics, List<String> payloads) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port).buildBlocking();
        client.connect();
        for (int i = 0; i < topics.size(); i++) {
            client.publishWith()
                    .topic(topics.get(i))
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(payloads.get(i).getBytes(UTF_8))
                    .send();
        }
        client.disconnect();
    }

    void stop() throws Exception {
        server.close();
    }

    void restart() throws Exception {
        server = launch();
    }

    @Override
    public void close() throws Exception {
        server.close();
        ServerProcess.delete(folder);
    }
}
