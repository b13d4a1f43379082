// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A broker without the kernel's optional modules. */
@Tag("system")
@Timeout(600)
class OptionalModulesTest {
    @TempDir private static Path shared;
    private static Path minimal;

    @BeforeAll
    static void removeModules() throws IOException {
        minimal = BrokerProcess.copyWithoutCache(shared.resolve("minimal"));
        for (String module : List.of("connectors", "remote", "roles", "cluster")) {
            Files.delete(
                    minimal.resolve(
                            "lib/kernel/mortise-kernel-"
                                    + module
                                    + "-"
                                    + System.getProperty("mortise.version")
                                    + ".jar"));
        }
    }

    @Test
    void servesAllProtocolsAndRefusesDataWithAConnector(@TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(minimal, folder, "").start()) {
            broker.command("topic", "create", "orders", "--partitions", "1");
            writeWithEachProtocol(broker);
            assertThatThrownBy(
                            () ->
                                    broker.command(
                                            "topic",
                                            "config",
                                            "orders",
                                            "--set",
                                            "remote.storage.enable=true"))
                    .hasMessageContaining("mortise-kernel-remote");
            assertThat(broker.stop()).isZero();

            broker.installFrom(BrokerProcess.distribution());
            broker.start();
            Path config =
                    Files.writeString(
                            folder.resolve("sink.json"),
"""
{"topics": "orders", "insert.mode": "insert", "connection.url": "jdbc:postgresql://127.0.0.1:%d/none"}
"""
                                    .formatted(FreePorts.next()));
            broker.command(
                    "connector",
                    "create",
                    "sink",
                    "--plugin",
                    "connector-jdbc",
                    "--config",
                    config.toString());
            broker.stop();
            broker.installFrom(minimal);
            assertThatThrownBy(broker::start)
                    .hasMessageContaining(
                            "has connectors, but the feature 'connectors' is not installed");
        }
    }

    private static void writeWithEachProtocol(BrokerProcess broker) throws Exception {
        var mqtt =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.mqttPort())
                        .buildBlocking();
        mqtt.connect();
        mqtt.publishWith().topic("orders/1").qos(MqttQos.AT_LEAST_ONCE).send();
        mqtt.disconnect();
        try (var amqp = broker.amqp();
                var channel = amqp.createChannel()) {
            channel.confirmSelect();
            channel.basicPublish("amq.topic", "orders.2", null, new byte[1]);
            channel.waitForConfirmsOrDie();
        }
        System.setProperty("rocketmq.client.logRoot", shared.toString());
        var rocketMq = new DefaultMQProducer("writers");
        rocketMq.setNamesrvAddr("127.0.0.1:" + broker.rocketMqPort());
        rocketMq.start();
        try {
            rocketMq.send(new Message("orders", new byte[1]), 60_000);
        } finally {
            rocketMq.shutdown();
        }
        try (var kafka =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", broker.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            assertThat(kafka.send(new ProducerRecord<>("orders", "4")).get().offset()).isEqualTo(3);
        }
    }

    @Test
    void refusesAnObjectStore(@TempDir Path folder) throws Exception {
        try (var broker =
                new BrokerProcess(minimal, folder, "remoteStorage: {store: directory}\n")) {
            assertThatThrownBy(broker::start)
                    .hasMessageContaining(
                            "uses an object store, but the feature 'remote' is not installed");
        }
    }
}
