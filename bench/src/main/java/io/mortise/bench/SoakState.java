// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import org.apache.kafka.clients.admin.NewTopic;

import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * Creates the state that stays throughout {@link Soak}: topics, queues, disconnected sessions and
 * retained messages.
 */
public final class SoakState {
    private static final int TOPICS = 1_000;
    private static final int QUEUES = 1_000;
    private static final int SESSIONS = 20_000;
    private static final int AT_ONCE = 200;
    private static final int RETAINED_AT_ONCE = 2_000;

    private SoakState() {}

    public static void main(String[] arguments) {
        var options = new Options(arguments);
        var clients = new SoakClients(options);
        Run.orFail(
                () -> {
                    createTopicsAndQueues(clients);
                    storeSessions(clients);
                    retain(clients, options.number("retained"));
                });
        Runtime.getRuntime().halt(0);
    }

    private static void createTopicsAndQueues(SoakClients clients) throws Exception {
        try (var admin = clients.kafkaAdmin();
                var connection = clients.amqpConnection()) {
            for (int first = 0; first < TOPICS; first += AT_ONCE) {
                admin.createTopics(
                                IntStream.range(first, first + AT_ONCE)
                                        .mapToObj(i -> new NewTopic("site-" + i, 1, (short) 3))
                                        .toList())
                        .all()
                        .get();
            }
            var channel = connection.createChannel();
            for (int i = 0; i < QUEUES; i++) {
                channel.queueDeclare("idle-" + i, true, false, false, null);
            }
        }
    }

    private static void storeSessions(SoakClients clients) {
        try (var threads = Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory())) {
            IntStream.range(0, SESSIONS)
                    .forEach(
                            i -> threads.execute(() -> Run.orFail(() -> storeSession(clients, i))));
        }
    }

    private static void storeSession(SoakClients clients, int number) throws InterruptedException {
        try (var device = clients.mqttClient("sleeper-" + number, true)) {
            device.subscribeAndWait("site-" + number % TOPICS + "/" + number);
        }
    }

    private static void retain(SoakClients clients, int count) throws InterruptedException {
        try (var writer = clients.mqttClient("retainer", false)) {
            for (int first = 0; first < count; first += RETAINED_AT_ONCE) {
                writer.publish(
                        IntStream.range(first, first + RETAINED_AT_ONCE)
                                .mapToObj(
                                        i ->
                                                "shadows/site-"
                                                        + i / 1_000
                                                        + "/device-"
                                                        + i
                                                        + "/state")
                                .toList(),
                        new byte[16],
                        true);
                writer.awaitResponses(RETAINED_AT_ONCE);
            }
        }
    }
}
