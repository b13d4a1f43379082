// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.listener;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.eclipse.paho.mqttv5.client.IMqttMessageListener;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;

/** Paho, logged in as ann and subscribed to a topic of its own. */
final class PahoClient implements AutoCloseable {
    private final MqttAsyncClient client;
    private final String topic;
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    PahoClient(String id, String url, @Nullable SSLContext tls) throws MqttException {
        client = new MqttAsyncClient(url, id, new MemoryPersistence());
        topic = "paho/" + id;
        var options = new MqttConnectionOptions();
        options.setUserName("ann");
        options.setPassword("secret".getBytes(UTF_8));
        if (tls != null) {
            options.setSocketFactory(tls.getSocketFactory());
        }
        client.connect(options).waitForCompletion();
        IMqttMessageListener listener =
                (_, message) -> received.add(new String(message.getPayload(), UTF_8));
        var properties = new MqttProperties();
        properties.setSubscriptionIdentifiers(List.of(0)); // Paho looks at the first
        client.subscribe(new MqttSubscription(topic, 1), null, null, listener, properties)
                .waitForCompletion();
    }

    /** Publishes and waits for the delivery. */
    void roundTrip(String text) throws MqttException, InterruptedException {
        client.publish(topic, text.getBytes(UTF_8), 1, false);
        assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo(text);
    }

    @Override
    public void close() throws MqttException {
        if (client.isConnected()) {
            client.disconnect(0).waitForCompletion();
        }
        client.close(true);
    }
}
