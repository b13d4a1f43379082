// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.Clients.connected;
import static io.mortise.tests.mqtt.Clients.inbox;
import static io.mortise.tests.mqtt.Clients.publish;
import static io.mortise.tests.mqtt.Clients.subscribe;
import static io.mortise.tests.mqtt.Clients.v5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;

import io.mortise.tests.mqtt.Clients.Inbox;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Topics that begin with $ (MQTT 5.0, 4.7.2). */
class DollarTopicsTest {
    private static final String SHADOW = "$aws/things/pump/shadow";

    @Test
    void areStoredAndRetainedButHiddenFromWildcards(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data)) {
            for (String filter : List.of("$aws/things/+/shadow", "$share/g/$aws/#", "#")) {
                Mqtt5BlockingClient away = v5(broker.mqttPort(), filter);
                away.connectWith().sessionExpiryInterval(600).send();
                subscribe(away, filter, 2);
                away.disconnect();
            }
            Mqtt5BlockingClient device = connected(broker.mqttPort(), "device");
            publish(device, SHADOW, 1, "one");
            device.publishWith()
                    .topic(SHADOW)
                    .qos(Clients.qos(2))
                    .retain(true)
                    .payload("two".getBytes(UTF_8))
                    .send();
            publish(device, "/plain", 1, "plain");
            device.disconnect();
        }
        try (MqttBroker broker = MqttBroker.start(data)) {
            assertThat(backlog(broker, "$aws/things/+/shadow", 2)).containsExactly("one", "two");
            assertThat(backlog(broker, "$share/g/$aws/#", 2)).containsExactly("one", "two");
            assertThat(backlog(broker, "#", 1)).containsExactly("plain");

            Mqtt5BlockingClient late = connected(broker.mqttPort(), "late");
            try (Inbox inbox = inbox(late)) {
                subscribe(late, "#", 1);
                subscribe(late, "+/things/#", 1);
                publish(late, "/plain", 1, "first");
                assertThat(inbox.texts(1)).containsExactly("first");
                subscribe(late, "$aws/#", 1);
                assertThat(inbox.texts(1)).containsExactly("two");
            }
            late.disconnect();
        }
    }

    private static List<String> backlog(MqttBroker broker, String clientId, int count) {
        Mqtt5BlockingClient client = v5(broker.mqttPort(), clientId);
        try (Inbox inbox = inbox(client)) {
            client.connectWith().cleanStart(false).send();
            List<String> texts = inbox.texts(count);
            client.disconnect();
            return texts;
        }
    }

    @Test
    void reservedOnesAreNeitherStoredNorForged(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data);
                var producer =
                        new KafkaProducer<>(
                                Map.of("bootstrap.servers", broker.kafkaBootstrap()),
                                new StringSerializer(),
                                new StringSerializer())) {
            Mqtt5BlockingClient client = connected(broker.mqttPort(), "client");
            for (String first :
                    List.of("$SYS", "$share", "$delayed", "$exclusive", "$queue", "$replay")) {
                assertThatThrownBy(() -> publish(client, first + "/x/a", 1, "x"))
                        .isInstanceOfSatisfying(
                                Mqtt5PubAckException.class,
                                e ->
                                        assertThat(
                                                        e.getMqttMessage()
                                                                .getReasonString()
                                                                .orElseThrow()
                                                                .toString())
                                                .contains("reserved"));
            }
            publish(client, SHADOW, 1, "creates the topic");
            try (Inbox inbox = inbox(client)) {
                subscribe(client, "$SYS/broker/forged", 1);
                subscribe(client, "$aws/#", 1);
                producer.send(new ProducerRecord<>("mqtt", 0, "$SYS/broker/forged", "forged"));
                producer.send(new ProducerRecord<>("mqtt", 0, SHADOW, "from Kafka"));
                assertThat(inbox.texts(1)).containsExactly("from Kafka");
            }
            client.disconnect();
        }
    }
}
