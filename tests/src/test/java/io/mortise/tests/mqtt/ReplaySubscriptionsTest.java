// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;

import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.UnsubAck;
import io.mortise.protocol.mqtt.codec.Unsubscribe;
import io.mortise.tests.mqtt.Clients.Inbox3;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Subscriptions to {@code $replay/START/filter}. */
class ReplaySubscriptionsTest {
    @Test
    void historyFromEachKindOfStartPrecedesLiveMessages(@TempDir Path data) throws Exception {
        Instant first = Instant.now().minus(Duration.ofMinutes(210));
        try (MqttBroker broker = MqttBroker.start(data);
                var producer =
                        new KafkaProducer<>(
                                Map.of("bootstrap.servers", broker.kafkaBootstrap()),
                                new StringSerializer(),
                                new StringSerializer())) {
            for (int hour = 0; hour < 4; hour++) {
                long millis = first.plus(Duration.ofHours(hour)).toEpochMilli();
                producer.send(new ProducerRecord<>("factory", 0, millis, "temp", "" + hour)).get();
            }
        }
        try (MqttBroker broker = MqttBroker.start(data)) {
            assertThat(replay(broker, "earliest")).containsExactly("0", "1", "2", "3");
            assertThat(replay(broker, "2h")).containsExactly("2", "3");
            assertThat(replay(broker, first.plusSeconds(1).toString()))
                    .containsExactly("1", "2", "3");
            assertThat(replay(broker, "time=" + first.toEpochMilli())).hasSize(4);
            assertThat(replay(broker, "offset=3")).containsExactly("3");
            assertThat(replay(broker, "offset=999")).isEmpty();
            assertThat(replay(broker, "2999-01-01T00:00:00Z")).isEmpty();
        }
    }

    /**
     * Returns what a 3.1.1 client receives of the history, before a message that it then publishes.
     */
    private static List<String> replay(MqttBroker broker, String start) {
        Mqtt3BlockingClient client = Clients.v3(broker.mqttPort(), "reader");
        client.connect();
        List<String> history = new ArrayList<>();
        try (Inbox3 inbox = Clients.inbox(client)) {
            String filter = "$replay/" + start + "/factory/#";
            client.subscribeWith().topicFilter(filter).qos(Clients.qos(1)).send();
            client.publishWith().topic("factory/live").payload(start.getBytes(UTF_8)).send();
            while (true) {
                Mqtt3Publish next = inbox.next();
                String text = new String(next.getPayloadAsBytes(), UTF_8);
                if (text.equals(start)) {
                    return history;
                }
                if (next.getTopic().toString().equals("factory/temp")) {
                    history.add(text);
                }
            }
        } finally {
            client.disconnect();
        }
    }

    @Test
    void malformedReplaysAreRefused(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data);
                CodecClient client = CodecClient.connectV5(broker.mqttPort())) {
            client.open("reader", true);
            for (String rest :
                    List.of(
                            "earliest",
                            "earliest/",
                            "soon/a",
                            "#",
                            "-5m/a",
                            "2027-13-01T00:00:00Z/a",
                            "offset=1/#",
                            "1h/$share/g/a")) {
                assertThat(client.subscribe("$replay/" + rest, 1).reasons())
                        .as(rest)
                        .containsExactly(ReasonCode.TOPIC_FILTER_INVALID);
            }
            client.subscribe("$replay/1h/a", 1);
            client.send(new Unsubscribe(2, Properties.EMPTY, List.of("$replay/1h/a", "a")));
            assertThat(((UnsubAck) client.receive()).reasons())
                    .containsExactly(ReasonCode.SUCCESS, ReasonCode.NO_SUBSCRIPTION_EXISTED);
        }
    }
}
