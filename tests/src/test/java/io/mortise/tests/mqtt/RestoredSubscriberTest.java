// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.TcpProxy;

import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** A subscriber keeps running while its broker is replaced by an older backup. */
class RestoredSubscriberTest {
    private static final String HOST = "127.0.0.1";
    private static final int CONNACK = 0x20;
    private static final int PUBREL = 0x62;

    @TempDir private Path folder;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final CountDownLatch releaseDropped = new CountDownLatch(1);
    private final AtomicBoolean breaksAfterConnack = new AtomicBoolean();
    private volatile int brokerPort;

    @ParameterizedTest
    @CsvSource({
        "hivemq, AT_LEAST_ONCE, false",
        "hivemq, EXACTLY_ONCE, false",
        "hivemq, EXACTLY_ONCE, true",
        "paho, EXACTLY_ONCE, true"
    })
    void anUnreleasedIdentifierHidesNoLaterMessage(
            String client, MqttQos later, boolean connectionBreaks) throws Exception {
        Path backup = folder.resolve("backup");
        try (var proxy =
                new TcpProxy(
                        link ->
                                link.connect(brokerPort)
                                        .forward(TcpProxy.Filter.UNCHANGED, this::toSubscriber))) {
            AutoCloseable subscriber;
            try (EmbeddedBroker first = builder("first").start()) {
                brokerPort = first.port("mqtt");
                publish("before", MqttQos.AT_LEAST_ONCE);
                subscriber = client.equals("paho") ? paho(proxy.port()) : hivemq(proxy.port());
                backUp(backup);
                publish("lost", MqttQos.EXACTLY_ONCE);
                releaseDropped.await();
                brokerPort = 0; // The proxy refuses connections until the second broker runs.
            }
            builder("second").restore(backup);
            breaksAfterConnack.set(connectionBreaks);

            try (EmbeddedBroker second = builder("second").start();
                    subscriber) {
                brokerPort = second.port("mqtt");
                publish("new", later);
                publish("last", later);

                Await.until("the last message", () -> received.contains("last"));
                assertThat(received).containsExactly("lost", "new", "last");
                assertThat(breaksAfterConnack).isFalse();
            }
        }
    }

    private AutoCloseable hivemq(int port) throws Exception {
        Mqtt5AsyncClient client =
                Mqtt5Client.builder()
                        .identifier("subscriber")
                        .serverHost(HOST)
                        .serverPort(port)
                        .automaticReconnect()
                        .initialDelay(100, TimeUnit.MILLISECONDS)
                        .maxDelay(100, TimeUnit.MILLISECONDS)
                        .applyAutomaticReconnect()
                        .buildAsync();
        client.publishes(
                MqttGlobalPublishFilter.ALL,
                it -> received.add(new String(it.getPayloadAsBytes(), UTF_8)));
        client.connectWith().cleanStart(false).sessionExpiryInterval(3_600).send().get();
        client.subscribeWith().topicFilter("orders/#").qos(MqttQos.EXACTLY_ONCE).send().get();
        return () -> client.disconnect().get();
    }

    private AutoCloseable paho(int port) throws MqttException {
        var client =
                new MqttAsyncClient(
                        "tcp://" + HOST + ":" + port, "subscriber", new MemoryPersistence());
        var options = new MqttConnectionOptions();
        options.setCleanStart(false);
        options.setSessionExpiryInterval(3_600L);
        options.setAutomaticReconnect(true);
        options.setAutomaticReconnectDelay(1, 1);
        options.setMaxReconnectDelay(100);
        client.connect(options).waitForCompletion();
        var properties = new MqttProperties();
        properties.setSubscriptionIdentifiers(List.of(0));
        client.subscribe(
                        new MqttSubscription("orders/#", 2),
                        null,
                        null,
                        (_, it) -> received.add(new String(it.getPayload(), UTF_8)),
                        properties)
                .waitForCompletion();
        return () -> {
            client.disconnect().waitForCompletion();
            client.close();
        };
    }

    private void toSubscriber(byte[] bytes, int count, OutputStream to) throws IOException {
        if (bytes[0] == PUBREL && releaseDropped.getCount() > 0) {
            releaseDropped.countDown();
            return;
        }
        int connackBytes = bytes[0] == CONNACK ? 2 + bytes[1] : 0;
        if (count > connackBytes && breaksAfterConnack.getAndSet(false)) {
            to.write(bytes, 0, connackBytes);
            throw new IOException("the connection breaks");
        }
        to.write(bytes, 0, count);
    }

    private EmbeddedBroker.Builder builder(String name) {
        return EmbeddedBroker.builder(folder.resolve(name))
                .plugins("storage-segment", "protocol-mqtt");
    }

    private void publish(String text, MqttQos qos) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder().serverHost(HOST).serverPort(brokerPort).buildBlocking();
        client.connect();
        client.publishWith().topic("orders/1").qos(qos).payload(text.getBytes(UTF_8)).send();
        client.disconnect();
    }

    private void backUp(Path file) {
        var said = new StringWriter();
        var out = new PrintWriter(said, true);
        assertThat(
                        Main.run(
                                out,
                                out,
                                "backup",
                                "create",
                                file.toString(),
                                "--data",
                                folder.resolve("first").toString()))
                .as(said.toString())
                .isZero();
    }
}
