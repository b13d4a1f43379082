// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The backlog of an MQTT session is the number of messages that its client then receives. */
@Timeout(120)
class SessionBacklogTest {
    private static final String SESSION = "/sessions/device";

    @Test
    void itCountsWhatWillBeDelivered(@TempDir Path data) throws Exception {
        try (var api = new LiveApi(data)) {
            api.post("/topics", "{'name': 'plant', 'partitions': 1}");
            Mqtt5BlockingClient device = api.mqtt("device").buildBlocking();
            device.connectWith().noSessionExpiry().send();
            subscribe(device, "plant/mine");
            subscribe(device, "+/mine/#");
            device.disconnect();
            api.await(SESSION, it -> !it.path("connected").asBoolean());

            Mqtt5BlockingClient publisher = api.mqtt("publisher").buildBlocking();
            publisher.connect();
            publish(publisher, "plant/mine", MqttQos.AT_MOST_ONCE, "missed");
            publish(publisher, "plant/other", MqttQos.AT_LEAST_ONCE, "not subscribed");
            assertThat(api.get(SESSION).path("behind").asInt(-1)).isZero();
            for (String payload : List.of("1", "2", "3", "4")) {
                publish(publisher, "plant/mine", MqttQos.AT_LEAST_ONCE, payload);
                publish(publisher, "plant/other", MqttQos.AT_LEAST_ONCE, "not subscribed");
            }
            assertThat(api.get(SESSION).path("behind").asInt()).isEqualTo(4);

            try (var incoming = device.publishes(MqttGlobalPublishFilter.ALL, true)) {
                device.connectWith()
                        .cleanStart(false)
                        .noSessionExpiry()
                        .restrictions()
                        .receiveMaximum(1)
                        .applyRestrictions()
                        .send();
                // The client gives each subscription an identifier, and gets a packet for each.
                api.await(SESSION, it -> it.path("inFlight").asInt() == 2);
                subscribe(device, "plant/other");
                publish(publisher, "plant/other", MqttQos.AT_LEAST_ONCE, "5");
                assertThat(api.get(SESSION).path("behind").asInt()).isEqualTo(4);

                List<String> received = new ArrayList<>();
                while (!received.contains("5")) {
                    Mqtt5Publish message = incoming.receive();
                    received.add(new String(message.getPayloadAsBytes(), UTF_8));
                    message.acknowledge();
                }
                assertThat(received).containsExactly("1", "1", "2", "2", "3", "3", "4", "4", "5");
                JsonNode done = api.await(SESSION, it -> it.path("inFlight").asInt() == 0);
                assertThat(done.path("behind").asInt(-1)).isZero();
            }
            device.disconnect();
            publisher.disconnect();
        }
    }

    @Test
    void aPageCountsEachSessionFromItsOwnPosition(@TempDir Path data) throws Exception {
        try (var api = new LiveApi(data)) {
            api.post("/topics", "{'name': 'site', 'partitions': 3}");
            Mqtt5BlockingClient publisher = api.mqtt("publisher").buildBlocking();
            publisher.connect();
            for (int i = 0; i < 5; i++) {
                Mqtt5BlockingClient device = api.mqtt("device" + i).buildBlocking();
                device.connectWith().noSessionExpiry().send();
                subscribe(device, "site/cmd/" + i);
                subscribe(device, i % 2 == 0 ? "+/all" : "site/all/#");
                subscribe(device, "site/+");
                device.disconnect();
                api.await("/sessions/device" + i, it -> !it.path("connected").asBoolean());
                publish(publisher, "site/all", MqttQos.AT_LEAST_ONCE, "to all so far");
            }
            publish(publisher, "site/cmd/4", MqttQos.AT_LEAST_ONCE, "to one");
            publisher.disconnect();

            JsonNode rows = api.get("/sessions").path("sessions");

            assertThat(LiveApi.column(rows, "behind")).containsExactly("5", "4", "3", "2", "2");
            assertThat(LiveApi.column(rows, "behindExact")).containsOnly("true");
        }
    }

    @Test
    void sessionsAreSortedByBacklog(@TempDir Path data) throws Exception {
        try (var api = new LiveApi(data)) {
            for (String id : List.of("a", "b", "c")) {
                Mqtt5BlockingClient device = api.mqtt(id).buildBlocking();
                device.connectWith().noSessionExpiry().send();
                subscribe(device, "plant/" + id);
                device.disconnect();
                api.await("/sessions/" + id, it -> !it.path("connected").asBoolean());
            }
            Mqtt5BlockingClient publisher = api.mqtt("publisher").buildBlocking();
            publisher.connect();
            for (String id : List.of("b", "c", "b")) {
                publish(publisher, "plant/" + id, MqttQos.AT_LEAST_ONCE, "x");
            }
            publisher.disconnect();

            assertThat(api.command(0, "session", "list", "--by-backlog"))
                    .containsPattern("\nb .*\nc .*\na ");
            String next = api.get("/sessions?sort=backlog&limit=1").path("next").asText();
            assertThat(
                            api.get("/sessions?sort=backlog&after=" + next)
                                    .at("/sessions/0/clientId")
                                    .asText())
                    .isEqualTo("c");
        }
    }

    private static void subscribe(Mqtt5BlockingClient client, String filter) {
        client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
    }

    private static void publish(
            Mqtt5BlockingClient client, String topic, MqttQos qos, String payload) {
        client.publishWith().topic(topic).qos(qos).payload(payload.getBytes(UTF_8)).send();
    }
}
