// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.spi.testing.Await;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * MQTT sessions that must not receive messages from before their subscriptions: one whose positions
 * are in a position table, and one that added a filter while it was behind. Since 0.5.0.
 */
final class KeptPositionTables implements KeptFeature {
    private static final String TABLES = "__mortise_position_tables";
    private static final List<String> TOPICS = List.of("north", "south");

    private final BrokerProcess broker;
    private final AdminClient admin;

    KeptPositionTables(BrokerProcess broker) {
        this.broker = broker;
        this.admin = new AdminClient(broker);
    }

    @Override
    public void fill() throws Exception {
        // Sessions use a table only if they may match in more than 32 partitions.
        admin.call("POST", "/topics", Map.of("name", "wide", "partitions", 33));
        for (String topic : TOPICS) {
            admin.createTopic(topic);
            publish(topic + "/probe", "old");
        }
        // The first connection causes the table to be written, and the second one refers to it.
        Tool.run(broker, session("surveyor") + " -t +/probe -E");
        Await.until("a position table", () -> admin.recordCount(TABLES) > 0);
        Tool.run(broker, session("surveyor") + " -t +/probe -E");
    }

    @Override
    public void fillMore() throws Exception {
        for (String topic : TOPICS) {
            publish(topic + "/probe", topic);
        }

        admin.createTopic("gates");
        Tool.run(broker, session("porter") + " -t gates/front -E");
        Tool.run(broker, "seq 1 3 | mosquitto_pub -t gates/front -q 1 -l");
        publish("gates/back", "old");
        subscribeWhileBehind("porter", "gates/back");
        publish("gates/back", "new");
    }

    private void subscribeWhileBehind(String clientId, String filter) throws InterruptedException {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .identifier(clientId)
                        .serverHost("127.0.0.1")
                        .serverPort(broker.mqttPort())
                        .buildBlocking();
        try (var messages = client.publishes(MqttGlobalPublishFilter.ALL, true)) {
            client.connectWith()
                    .cleanStart(false)
                    .noSessionExpiry()
                    .restrictions()
                    .receiveMaximum(1)
                    .applyRestrictions()
                    .send();
            assertThat(messages.receive(60, TimeUnit.SECONDS)).isPresent();
            client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
            client.disconnect();
        }
    }

    @Override
    public void check() throws Exception {
        assertThat(resume("surveyor", 2)).containsExactlyInAnyOrderElementsOf(TOPICS);
    }

    @Override
    public void checkAgain() throws Exception {
        assertThat(resume("porter", 4)).containsExactly("1", "2", "3", "new");
    }

    private void publish(String topic, String payload) throws IOException, InterruptedException {
        Tool.run(broker, "mosquitto_pub -q 1 -t " + topic + " -m " + payload);
    }

    /** Returns the next payloads of a stored session. The client's own filter matches nothing. */
    private List<String> resume(String clientId, int count)
            throws IOException, InterruptedException {
        return Tool.run(broker, session(clientId) + " -t gates/unused -C " + count);
    }

    private static String session(String clientId) {
        return "mosquitto_sub -V mqttv5 -c -x 4294967295 -q 1 -i " + clientId;
    }
}
