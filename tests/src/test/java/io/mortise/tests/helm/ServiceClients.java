// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.CountingClients;
import io.mortise.tests.process.ChildProcess;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Kafka and MQTT clients that keep writing through one address, and check what was acknowledged.
 */
final class ServiceClients implements AutoCloseable {
    private static final String MQTT_TOPIC = "readings";

    private final Map<String, Object> connection;
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private final CountingClients kafka;
    private final RepeatedTask mqtt;
    private int published;

    ServiceClients(int kafkaPort, int mqttPort, String password) {
        connection =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + kafkaPort,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"%s\";"
                                .formatted(password));
        kafka = new CountingClients(connection);
        mqtt = new RepeatedTask(Duration.ofMillis(500), () -> publish(mqttPort, password));
    }

    private void publish(int port, String password) throws IOException, InterruptedException {
        String value = Integer.toString(published++);
        try (var client =
                ChildProcess.bash(
                        "timeout 20 mosquitto_pub -d -h 127.0.0.1 -p %d -u admin -P %s -q 1 -t %s/a -m %s"
                                .formatted(port, password, MQTT_TOPIC, value))) {
            client.exitCode();
            if (client.output().contains("received PUBACK")) {
                acknowledged.add(value);
            }
        }
    }

    /** Waits for new acknowledgements, and checks that all so far are stored in order. */
    void check() {
        int before = acknowledged.size();
        kafka.awaitProgress();
        kafka.checkStored(connection);
        mqtt.check();
        Await.until("a PUBACK", () -> acknowledged.size() > before);
        List<String> expected = List.copyOf(acknowledged);
        assertThat(KafkaRead.all(connection, MQTT_TOPIC))
                .map(ConsumerRecord::value)
                .containsSubsequence(expected);
    }

    @Override
    public void close() {
        try (kafka) {
            mqtt.close();
        }
    }
}
