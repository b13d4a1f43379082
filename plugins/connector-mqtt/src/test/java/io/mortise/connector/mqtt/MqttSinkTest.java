// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

@Tag("system")
class MqttSinkTest extends SinkConnectorTck {
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");
    private static final Queue<Long> ARRIVED = new ConcurrentLinkedQueue<>();
    private static Mosquitto server;
    private static Mqtt5AsyncClient subscriber;

    @BeforeAll
    static void startServer() throws Exception {
        server = new Mosquitto("max_packet_size 10000");
        subscribe();
    }

    private static void subscribe() {
        subscriber =
                Mqtt5Client.builder()
                        .identifier("test-subscriber")
                        .serverHost("127.0.0.1")
                        .serverPort(server.port())
                        .buildAsync();
        subscriber.publishes(
                MqttGlobalPublishFilter.ALL,
                message -> {
                    Matcher id = ID.matcher(new String(message.getPayloadAsBytes(), UTF_8));
                    if (id.find()) {
                        ARRIVED.add(Long.parseLong(id.group(1)));
                    }
                });
        subscriber.connectWith().cleanStart(false).sessionExpiryInterval(3_600).send().join();
        subscriber.subscribeWith().topicFilter("there/#").qos(MqttQos.AT_LEAST_ONCE).send().join();
    }

    @AfterAll
    static void stopServer() throws Exception {
        subscriber.disconnect().join();
        server.close();
    }

    @Override
    protected SinkConnector connector() {
        return new MqttSink();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("url", server.url(), "remote.prefix", "there/");
    }

    @Override
    protected byte @Nullable [] unfit(long number) {
        return new byte[10_000];
    }

    @Override
    protected Collection<Long> arrived() {
        return List.copyOf(ARRIVED);
    }

    @Override
    protected void away() throws Exception {
        subscriber.disconnect().join();
        server.stop();
    }

    @Override
    protected void back() throws Exception {
        server.restart();
        subscribe();
    }
}
