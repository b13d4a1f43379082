// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import static java.util.Objects.requireNonNull;

import com.rabbitmq.client.MessageProperties;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The clients, queues, topics and groups that come and go during {@link Soak}. No name is used
 * twice.
 */
final class SoakChurn {
    private static final byte[] PAYLOAD = new byte[100];

    private interface Visit {
        void run(String name) throws Exception;
    }

    private final SoakClients clients;
    private final Admin admin;

    SoakChurn(SoakClients clients) {
        this.clients = clients;
        this.admin = clients.kafkaAdmin();
    }

    void start() {
        every(Duration.ofMillis(500), "visiting-session", this::visitSession);
        every(Duration.ofSeconds(1), "visiting-queue", this::visitQueue);
        every(Duration.ofSeconds(10), "visiting-topic", this::visitTopic);
    }

    private static void every(Duration interval, String name, Visit visit) {
        var count = new AtomicInteger();
        Run.repeat(
                name,
                () -> {
                    long startNanos = System.nanoTime();
                    visit.run(name + "-" + count.incrementAndGet());
                    Thread.sleep(interval.minusNanos(System.nanoTime() - startNanos));
                });
    }

    private void visitSession(String name) throws InterruptedException {
        try (var device = clients.mqttClient(name, true)) {
            device.subscribeAndWait("signals/" + name);
            device.publish(List.of("signals/" + name), PAYLOAD, false);
            device.awaitResponses(1);
        }
        clients.mqttClient(name, false).close(); // A clean session deletes the stored one.
    }

    private void visitQueue(String name) throws Exception {
        try (var connection = clients.amqpConnection()) {
            var channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare(name, true, false, false, null);
            channel.basicPublish("", name, MessageProperties.PERSISTENT_BASIC, PAYLOAD);
            channel.waitForConfirmsOrDie();
            requireNonNull(channel.basicGet(name, true), "a confirmed message is missing");
            channel.queueDelete(name);
        }
    }

    private void visitTopic(String name) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 4, (short) 3))).all().get();
        try (var producer = clients.kafkaProducer();
                var consumer = clients.kafkaConsumer(name)) {
            producer.send(new ProducerRecord<>(name, PAYLOAD)).get();
            if (consumer.poll(Duration.ofMinutes(1)).isEmpty()) {
                throw new IllegalStateException("the record of " + name + " has not arrived");
            }
        }
        admin.deleteConsumerGroups(List.of(name)).all().get();
        admin.deleteTopics(List.of(name)).all().get();
    }
}
