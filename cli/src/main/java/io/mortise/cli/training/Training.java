// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.training;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The training run of {@code bin/mortise}, with the arguments {@code FOLDER MESSAGES COMMAND...}.
 * Starts a broker with COMMAND in the empty FOLDER and exchanges MESSAGES messages over each
 * protocol that has a listener. A broker without AOT recording runs there first, so that the
 * recorded startup has data to read. It uses a separate JVM, because JDK 25.0.3 often crashes while
 * writing the cache if a bundle's classes are in two class loaders.
 */
public final class Training {
    private static final int MESSAGES_BEFORE = 100;
    private static final List<String> PROTOCOLS = List.of("mqtt", "kafka", "amqp");

    /** RocketMQ's client waits for each message to be durable, so it sends fewer. */
    private static final int ROCKETMQ_MESSAGES = 300;

    /** These fill more than one segment of the Raft log. */
    private static final int REPLICATED_ENTRIES = 100;

    /** The default settings, written out so that YAML parsing is trained too. */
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

    /** Prints one line per protocol. Exits with code 1 if a message was not delivered. */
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
        List<String> plain =
                command.stream().filter(word -> !word.startsWith("-XX:AOTCacheOutput=")).toList();
        try (var earlier = new TrainedBroker(plain, folder)) {
            // Only Kafka, because the other protocols should create their topics and queues during
            // the recorded run.
            earlier.awaitPorts();
            earlier.exchange("kafka", MESSAGES_BEFORE);
            earlier.finish();
        }
        try (var broker = new TrainedBroker(command, folder)) {
            Integer adminPort = broker.awaitPorts().get("admin");
            List<String> results = new ArrayList<>();
            for (String protocol : PROTOCOLS) {
                results.add(broker.exchange(protocol, messages));
            }
            results.add(exchangeByHttp(adminPort, folder));
            results.add(broker.exchange("rocketmq", Math.min(messages, ROCKETMQ_MESSAGES)));
            // With Serial, each start would load these classes, also that of a single node.
            if (command.contains("-XX:+UseZGC")) {
                results.add(broker.replicate(Math.min(messages, REPLICATED_ENTRIES)));
            }
            results.forEach(System.out::println);
            broker.finish();
        }
    }

    private static String exchangeByHttp(@Nullable Integer port, Path folder) throws IOException {
        if (port == null) {
            return "admin: no such listener";
        }
        String token = Files.readString(TrainedBroker.data(folder).resolve("admin.token")).strip();
        try {
            return "admin: " + HttpTraffic.exchange(port, token) + " messages sent and received";
        } catch (IOException failed) {
            throw new IOException("listener 'admin': " + failed, failed);
        }
    }
}
