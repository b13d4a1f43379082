// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;

import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A check holds on a broker node, on a node for connectors, and after a failover. */
@Tag("system")
class CheckedClusterTest {
    private static final int MEMBERS = 3;
    private static final String GOOD = "1";

    @Test
    void everyNodeRefusesAValueThatDoesNotFit(@TempDir Path folder) throws Exception {
        List<Integer> ports = Stream.generate(FreePorts::next).limit(MEMBERS + 2).toList();
        try (var cluster = new ClusterProcesses(folder, MEMBERS, "")) {
            int serving = cluster.addBrokerNode();
            int pooled = cluster.addBrokerNode();
            cluster.reconfigure(pooled, "roles: \\[broker]", "roles: [connectors]");
            for (int id = 0; id < ports.size(); id++) {
                cluster.reconfigure(
                        id, "listeners:\n", "$0  schema-registry: {port: " + ports.get(id) + "}\n");
            }
            int active = cluster.start().awaitInSync();
            BrokerProcess node = cluster.node(serving);
            BrokerProcess admin = cluster.node(active);
            cluster.await("the broker nodes", () -> node.ready() && cluster.node(pooled).ready());
            admin.command("plugin", "install", "schema-registry");
            admin.command("plugin", "install", "connector-copy");
            admin.command("topic", "create", "counts", "--config", "value.schema.subject=count");
            try (var registry = new RegistryClient(ports.get(serving), "")) {
                registry.register("count", "{'type': 'integer'}", "'schemaType': 'JSON'");
            }

            assertChecks(node);
            admin.command("publish", "inputs", "1.5");
            admin.command(
                    "connector",
                    "create",
                    "copy",
                    "--plugin",
                    "connector-copy",
                    "--topics",
                    "inputs",
                    "--set",
                    "output.topic=counts");
            cluster.await(
                    "the connector's failure",
                    () -> cluster.node(pooled).log().contains("does not fit subject"));

            cluster.kill(active);
            assertChecks(cluster.node(cluster.awaitActive()));
            assertThat(KafkaRead.all(node.bootstrap(), "counts"))
                    .extracting(ConsumerRecord::value)
                    .containsExactly(GOOD, GOOD, GOOD, GOOD);
        }
    }

    private static void assertChecks(BrokerProcess node) throws Exception {
        Mqtt5BlockingClient mqtt =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(node.mqttPort())
                        .buildBlocking();
        mqtt.connect();
        var message = Mqtt5Publish.builder().topic("counts/a").qos(MqttQos.AT_LEAST_ONCE);
        assertThatExceptionOfType(Mqtt5PubAckException.class)
                .isThrownBy(() -> mqtt.publish(message.payload("1.5".getBytes(UTF_8)).build()))
                .extracting(it -> it.getMqttMessage().getReasonCode())
                .isEqualTo(Mqtt5PubAckReasonCode.PAYLOAD_FORMAT_INVALID);
        mqtt.publish(message.payload(GOOD.getBytes(UTF_8)).build());
        mqtt.disconnect();
        try (var kafka =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", node.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            assertThatThrownBy(() -> kafka.send(new ProducerRecord<>("counts", "1.5")).get())
                    .hasCauseInstanceOf(InvalidRecordException.class);
            // A broker node refuses an unknown id for good only after the producer's retry.
            assertThatThrownBy(
                            () ->
                                    kafka.send(new ProducerRecord<>("counts", "\0\0\0\0\7" + GOOD))
                                            .get())
                    .hasCauseInstanceOf(InvalidRecordException.class);
            kafka.send(new ProducerRecord<>("counts", GOOD)).get();
        }
    }
}
