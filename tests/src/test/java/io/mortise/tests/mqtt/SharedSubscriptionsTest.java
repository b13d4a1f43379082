// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.Clients.connected;
import static io.mortise.tests.mqtt.Clients.inbox;
import static io.mortise.tests.mqtt.Clients.publish;
import static io.mortise.tests.mqtt.Clients.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttClientState;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.spi.testing.Await;
import io.mortise.tests.mqtt.Clients.Inbox;
import io.mortise.tests.mqtt.Clients.Inbox3;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Several clients share what one filter matches (MQTT 5.0, section 4.8.2). */
class SharedSubscriptionsTest {
    private static final String GROUP = "$share/workers/factory/#";

    @Test
    void clientsOfBothVersionsShareWhatMqttAndKafkaSend(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient first = connected(broker.mqttPort(), "first");
            Mqtt3BlockingClient second = Clients.v3(broker.mqttPort(), "second");
            second.connect();
            try (Inbox one = inbox(first);
                    Inbox3 two = inbox(second)) {
                subscribe(first, GROUP, 1);
                second.subscribeWith().topicFilter(GROUP).qos(Clients.qos(1)).send();
                List<String> sent = new ArrayList<>();
                Mqtt5BlockingClient sender = connected(broker.mqttPort(), "sender");
                for (int i = 0; i < 10; i++) {
                    publish(sender, "factory/line1", 1, "m" + i);
                    sent.add("m" + i);
                }
                produce(broker, sent);
                List<String> got = new ArrayList<>(one.texts(10));
                for (int i = 0; i < 10; i++) {
                    got.add(new String(two.next().getPayloadAsBytes(), StandardCharsets.UTF_8));
                }
                assertThat(got).containsExactlyInAnyOrderElementsOf(sent);
                assertThat(one.quiet()).isEmpty();
                sender.disconnect();
            }
            assertThat(first.getState()).isEqualTo(MqttClientState.CONNECTED);
            first.disconnect();
            second.disconnect();
        }
    }

    @Test
    void theQueuePrefixIsTheGroupOfThatName(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient first = connected(broker.mqttPort(), "first");
            Mqtt5BlockingClient second = connected(broker.mqttPort(), "second");
            try (Inbox one = inbox(first);
                    Inbox two = inbox(second)) {
                subscribe(first, "$queue/jobs/#", 1);
                subscribe(second, "$share/$queue/jobs/#", 1);
                publish(first, "jobs/a", 1, "1");
                publish(first, "jobs/a", 1, "2");
                assertThat(List.of(Clients.text(one.next()), Clients.text(two.next())))
                        .containsExactlyInAnyOrder("1", "2");
                first.unsubscribeWith().topicFilter("$queue/jobs/#").send();
                publish(first, "jobs/a", 1, "3");
                publish(first, "jobs/a", 1, "4");
                assertThat(two.texts(2)).containsExactly("3", "4");
            }
            first.disconnect();
            second.disconnect();
        }
    }

    @Test
    void hashedGroupsKeepEachKeyWithOneMember(@TempDir Path data) throws Exception {
        String settings =
                "plugins: {protocol-mqtt: {sharedStrategy: hash_topic, sharedGroupStrategies:"
                        + " 'byClient=hash_clientid, one=sticky'}}";
        try (MqttBroker broker = MqttBroker.start(data, settings)) {
            Map<String, Map<String, Set<Integer>>> receivers = new ConcurrentHashMap<>();
            var received = new AtomicInteger();
            List<Mqtt5BlockingClient> clients = new ArrayList<>();
            for (String group : List.of("byTopic", "byClient", "one")) {
                receivers.put(group, new ConcurrentHashMap<>());
                for (int member : List.of(0, 1, 2)) {
                    Mqtt5BlockingClient client = connected(broker.mqttPort(), group + member);
                    clients.add(client);
                    client.toAsync()
                            .publishes(
                                    MqttGlobalPublishFilter.ALL,
                                    it -> {
                                        String key =
                                                group.equals("byClient")
                                                        ? Clients.text(it)
                                                        : it.getTopic().toString();
                                        receivers
                                                .get(group)
                                                .computeIfAbsent(
                                                        key, _ -> ConcurrentHashMap.newKeySet())
                                                .add(member);
                                        received.incrementAndGet();
                                    });
                    subscribe(client, "$share/" + group + "/jobs/#", 2);
                }
            }
            for (int i = 0; i < 8; i++) {
                Mqtt5BlockingClient sender = connected(broker.mqttPort(), "sender" + i);
                for (int topic = 0; topic < 8; topic++) {
                    publish(sender, "jobs/" + topic, 1 + topic % 2, "sender" + i);
                }
                sender.disconnect();
            }
            Await.until("all messages in all groups", () -> received.get() == 3 * 64);
            for (String group : List.of("byTopic", "byClient")) {
                assertThat(receivers.get(group).values())
                        .hasSize(8)
                        .allMatch(members -> members.size() == 1);
                assertThat(Set.copyOf(receivers.get(group).values())).hasSizeGreaterThan(1);
            }
            assertThat(receivers.get("one").values()).containsOnly(Set.of(0));
            clients.forEach(Mqtt5BlockingClient::disconnect);
        }
    }

    private static void produce(MqttBroker broker, List<String> sent) {
        try (var producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", broker.kafkaBootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("factory", "line" + i, "k" + i));
                sent.add("k" + i);
            }
        }
    }

    @Test
    void whatAClientLeavesUnacknowledgedGoesToAnother(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient sender = connected(broker.mqttPort(), "sender");
            Mqtt5BlockingClient other = Clients.v5(broker.mqttPort(), "other");
            try (Inbox inbox = inbox(other)) {
                try (CodecClient lazy = CodecClient.connect(broker.mqttPort())) {
                    lazy.open("lazy", true);
                    lazy.subscribe(GROUP, 1);
                    for (int i = 0; i < 3; i++) {
                        publish(sender, "factory/a", 1, "m" + i);
                    }
                    Publish done = receive(lazy, "m0");
                    receive(lazy, "m1");
                    receive(lazy, "m2");
                    lazy.acknowledge(PacketType.PUBACK, done.packetId());
                    other.connect();
                    subscribe(other, GROUP, 1);
                }
                assertThat(inbox.texts(2)).containsExactly("m1", "m2");
                assertThat(inbox.quiet()).isEmpty();
            }
            other.disconnect();
            sender.disconnect();
        }
    }

    private static Publish receive(CodecClient client, String text) throws IOException {
        Publish publish = (Publish) client.receive();
        assertThat(CodecClient.text(publish)).isEqualTo(text);
        assertThat(publish.isDuplicate()).isFalse();
        return publish;
    }

    @Test
    void aGroupGoesOnAfterARestart(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient member = Clients.v5(broker.mqttPort(), "member");
            member.connectWith().cleanStart(true).sessionExpiryInterval(600).send();
            subscribe(member, GROUP, 1);
            member.disconnect();
            Mqtt5BlockingClient sender = connected(broker.mqttPort(), "sender");
            publish(sender, "factory/a", 1, "before");
            sender.disconnect();
        }
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient sender = connected(broker.mqttPort(), "sender");
            publish(sender, "factory/a", 1, "after");
            Mqtt5BlockingClient other = connected(broker.mqttPort(), "other");
            try (Inbox inbox = inbox(other)) {
                subscribe(other, GROUP, 1);
                assertThat(inbox.texts(2)).containsExactly("before", "after");
            }
            other.disconnect();
            sender.disconnect();
        }
    }
}
