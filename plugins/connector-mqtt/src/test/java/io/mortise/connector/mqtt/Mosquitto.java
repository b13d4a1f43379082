// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.connector.testing.MosquittoServer;

import java.util.List;

/** A real mosquitto to which a test can publish. */
final class Mosquitto extends MosquittoServer {
    Mosquitto(String... configuration) throws Exception {
        super(configuration);
    }

    void publish(List<String> topics, List<String> payloads) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port()).buildBlocking();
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
}
