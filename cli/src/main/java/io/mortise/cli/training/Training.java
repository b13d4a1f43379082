// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The training run of {@code bin/mortise}: {@code FOLDER MESSAGES COMMAND...}. It starts the broker
 * of COMMAND in the empty FOLDER and exchanges MESSAGES in each protocol that listens; then a few
 * more after a restart, since a start over data takes other paths.
 */
public final class Training {
    private static final int AFTER_RESTART = 100;

    /** The defaults, but written down, so that reading YAML is trained too. */
    private static final String CONFIGURATION =
            """
            # Of the training run
            nodeId: 0
            roles: [meta, journal, broker]
            listeners:
              admin:
                bind: [127.0.0.1]
            topics:
              defaults:
                durability: "DISK"
                retention.ms: 7d
            security:
              anonymous: true
            """;

    private Training() {}

    /** Prints a line for each protocol; exit code 1 if a message did not come through. */
    public static void main(String[] arguments) throws InterruptedException {
        List<String> command = List.of(arguments).subList(2, arguments.length);
        try {
            train(Path.of(arguments[0]), Integer.parseInt(arguments[1]), command);
        } catch (IOException failed) {
            System.err.println("The training failed: " + failed);
            System.exit(1);
        }
    }

    private static void train(Path folder, int messages, List<String> command)
            throws IOException, InterruptedException {
        Files.writeString(folder.resolve("mortise.yaml"), CONFIGURATION);
        try (var broker = new TrainedBroker(command, folder)) {
            exchange(broker.start(), folder, messages).forEach(System.out::println);
            exchange(broker.start(), folder, AFTER_RESTART);
            broker.finish();
        }
    }

    private static List<String> exchange(Map<String, Integer> ports, Path folder, int messages)
            throws IOException {
        Path token = TrainedBroker.data(folder).resolve("admin.token");
        return List.of(
                speak("mqtt", ports, port -> MqttTraffic.exchange(port, messages)),
                speak("kafka", ports, port -> KafkaTraffic.exchange(port, messages)),
                speak("amqp", ports, port -> AmqpTraffic.exchange(port, messages)),
                speak(
                        "admin",
                        ports,
                        port -> HttpTraffic.exchange(port, Files.readString(token).strip())));
    }

    private interface Traffic {
        int exchange(int port) throws IOException;
    }

    private static String speak(String listener, Map<String, Integer> ports, Traffic traffic)
            throws IOException {
        Integer port = ports.get(listener);
        if (port == null) {
            return listener + ": no such listener";
        }
        try {
            return listener + ": " + traffic.exchange(port) + " messages sent and received";
        } catch (IOException failed) {
            throw new IOException("listener '" + listener + "': " + failed, failed);
        }
    }
}
