// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** An MQTT 5 client for the protocol kit, with a clean session and QoS 1. */
final class MqttKitClient implements ProtocolClient {
    private final Mqtt5BlockingClient client;
    private final Mqtt5BlockingClient.Mqtt5Publishes inbox;

    MqttKitClient(InetSocketAddress address, @Nullable Login login) {
        var builder = Mqtt5Client.builder().serverAddress(address);
        if (login != null) {
            builder =
                    builder.simpleAuth()
                            .username(login.user())
                            .password(login.password().getBytes(UTF_8))
                            .applySimpleAuth();
        }
        client = builder.buildBlocking();
        inbox = client.publishes(MqttGlobalPublishFilter.ALL);
        client.connectWith().noKeepAlive().send();
    }

    @Override
    public void publish(String topic, String text) {
        client.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(text.getBytes(UTF_8))
                .send();
    }

    @Override
    public void subscribe(String topic) {
        client.subscribeWith().topicFilter(topic).qos(MqttQos.AT_LEAST_ONCE).send();
    }

    @Override
    public @Nullable String receive(Duration timeout) throws InterruptedException {
        return inbox.receive(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .map(message -> new String(message.getPayloadAsBytes(), UTF_8))
                .orElse(null);
    }

    @Override
    public void close() {
        inbox.close();
        // The result is a failure if the broker has closed the connection already.
        client.toAsync().disconnect().exceptionally(_ -> null).join();
    }
}
