// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An MQTT client that never reconnects, and whose will goes to {@code wills/ID}. */
final class Device implements AutoCloseable {
    private final Mqtt5AsyncClient client;
    private final BlockingQueue<String> inbox = new LinkedBlockingQueue<>();
    private final CompletableFuture<Mqtt5ConnAck> connected;

    /** Begins to connect. */
    Device(int port, String id, boolean persistent) {
        client =
                Mqtt5Client.builder()
                        .identifier(id)
                        .serverHost(ClusterProcesses.HOST)
                        .serverPort(port)
                        .buildAsync();
        client.publishes(
                MqttGlobalPublishFilter.ALL,
                it -> inbox.add(new String(it.getPayloadAsBytes(), UTF_8)));
        connected =
                client.connectWith()
                        .cleanStart(!persistent)
                        .sessionExpiryInterval(persistent ? 3_600 : 0)
                        .willPublish()
                        .topic("wills/" + id)
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .payload(id.getBytes(UTF_8))
                        .applyWillPublish()
                        .send();
    }

    boolean sessionPresent() {
        return connected.join().isSessionPresent();
    }

    boolean isConnected() {
        return client.getState().isConnected();
    }

    CompletableFuture<?> subscribing(String filter, int qos) {
        return connected.thenCompose(
                _ -> client.subscribeWith().topicFilter(filter).qos(MqttQos.fromCode(qos)).send());
    }

    Device subscribe(String filter, int qos) {
        subscribing(filter, qos).join();
        return this;
    }

    CompletableFuture<?> publish(String topic, int qos, String payload) {
        return publish(topic, qos, false, payload);
    }

    CompletableFuture<?> retain(String topic, int qos, String payload) {
        return publish(topic, qos, true, payload);
    }

    private CompletableFuture<?> publish(String topic, int qos, boolean retain, String payload) {
        connected.join();
        return client.publishWith()
                .topic(topic)
                .qos(MqttQos.fromCode(qos))
                .retain(retain)
                .payload(payload.getBytes(UTF_8))
                .send()
                .thenAccept(it -> assertThat(it.getError()).isEmpty());
    }

    /** Returns the payloads up to and including the given one. */
    List<String> receiveUntil(String last) throws InterruptedException {
        List<String> payloads = new ArrayList<>();
        do {
            payloads.add(
                    requireNonNull(
                            inbox.poll(60, TimeUnit.SECONDS),
                            () -> "no message after " + payloads));
        } while (!payloads.getLast().equals(last));
        return payloads;
    }

    void leaveWithWill() {
        client.disconnectWith()
                .reasonCode(Mqtt5DisconnectReasonCode.DISCONNECT_WITH_WILL_MESSAGE)
                .send()
                .join();
    }

    @Override
    public void close() {
        connected.thenCompose(_ -> client.disconnect()).exceptionally(_ -> null).join();
    }
}
