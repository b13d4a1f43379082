// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.Clients.inbox;
import static io.mortise.tests.mqtt.Clients.publish;
import static io.mortise.tests.mqtt.Clients.subscribe;
import static io.mortise.tests.mqtt.Clients.v5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAck;

import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.spi.testing.Await;
import io.mortise.tests.mqtt.Clients.Inbox;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Publishes to {@code $delayed/SECONDS/topic}. */
class DelayedPublishTest {
    @Test
    void messagesArriveWhenDueWithTheirProperties(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient client = v5(broker.mqttPort(), "client");
            client.connectWith().sessionExpiryInterval(600).send();
            try (Inbox inbox = inbox(client)) {
                subscribe(client, "jobs/#", 2);
                publish(client, "$delayed/3600/jobs/a", 1, "in an hour");
                publish(
                        client,
                        "$delayed/" + (Instant.now().getEpochSecond() + 3600) + "/jobs/a",
                        2,
                        "at a time");
                publish(client, "$delayed/0/jobs/a", 1, "at once");
                assertThat(inbox.texts(1)).containsExactly("at once");
                for (int qos = 0; qos <= 2; qos++) {
                    client.publishWith()
                            .topic("$delayed/1/jobs/a")
                            .qos(Clients.qos(qos))
                            .contentType("text/plain")
                            .userProperties()
                            .add("k", "v")
                            .applyUserProperties()
                            .send();
                }
                for (int qos = 0; qos <= 2; qos++) {
                    Mqtt5Publish due = inbox.next();
                    assertThat(due.getTopic()).hasToString("jobs/a");
                    assertThat(due.getQos().getCode()).isEqualTo(qos);
                    assertThat(due.getContentType().orElseThrow()).hasToString("text/plain");
                    assertThat(due.getUserProperties())
                            .isEqualTo(Mqtt5UserProperties.builder().add("k", "v").build());
                }
                Await.until(
                        "two waiting messages", () -> broker.metric("mortise_held_messages") == 2);
            }
            client.disconnect();
        }
    }

    @Test
    void refusalsNameTheirReason(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data, "heldMessages: {maxPerTopic: 1}")) {
            Mqtt5BlockingClient client = Clients.connected(broker.mqttPort(), "client");
            assertThat(refusal(client, "$delayed/soon/jobs")).contains("$delayed/SECONDS/TOPIC");
            assertThat(refusal(client, "$delayed/5/")).contains("$delayed/SECONDS/TOPIC");
            assertThat(refusal(client, "$delayed/40000000/jobs")).contains("366 days");
            assertThat(refusal(client, "$delayed/99999999999999999999999/jobs"))
                    .contains("366 days");
            assertThat(refusal(client, "$delayed/5/$delayed/5/jobs")).contains("cannot be delayed");

            publish(client, "$delayed/600/jobs", 1, "fits");
            assertThat(refusal(client, "$delayed/600/jobs"))
                    .startsWith("QUOTA_EXCEEDED")
                    .contains("maxPerTopic");
            client.disconnect();
        }
    }

    private static String refusal(Mqtt5BlockingClient client, String topic) {
        Mqtt5PubAck answer =
                catchThrowableOfType(
                                Mqtt5PubAckException.class,
                                () -> client.publishWith().topic(topic).qos(Clients.qos(1)).send())
                        .getMqttMessage();
        return answer.getReasonCode() + " " + answer.getReasonString().orElseThrow();
    }

    @Test
    void qos2IsStoredOnceAcrossRetransmissionsAndARestart(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data)) {
            try (CodecClient reader = CodecClient.connect(broker.mqttPort())) {
                reader.open("reader", false);
                reader.subscribe("jobs", 1);
            }
            send(broker, "first", false);
            send(broker, "first", false);
        }
        try (MqttBroker broker = MqttBroker.start(data);
                CodecClient reader = CodecClient.connect(broker.mqttPort())) {
            send(broker, "first", true);
            send(broker, "second", true);
            reader.open("reader", false);
            assertThat(CodecClient.text((Publish) reader.receive())).isEqualTo("first");
            assertThat(CodecClient.text((Publish) reader.receive())).isEqualTo("second");
        }
    }

    /** Publishes on a new connection, always with the same packet identifier. */
    private static void send(MqttBroker broker, String text, boolean release) throws IOException {
        try (CodecClient sender = CodecClient.connect(broker.mqttPort())) {
            sender.open("sender", false);
            sender.publish("$delayed/1/jobs", 2, 7, text.getBytes(UTF_8));
            assertThat(((Acknowledgement) sender.receive()).type()).isEqualTo(PacketType.PUBREC);
            if (release) {
                sender.acknowledge(PacketType.PUBREL, 7);
                assertThat(((Acknowledgement) sender.receive()).type())
                        .isEqualTo(PacketType.PUBCOMP);
            }
        }
    }

    @Test
    @Tag("deep")
    void concurrentLargeMessagesWaitInsteadOfBeingRefused(@TempDir Path data) throws Exception {
        byte[] payload = new byte[8 << 20];
        try (MqttBroker broker = MqttBroker.start(data);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<ReasonCode>> answers = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                answers.add(
                        threads.submit(
                                () -> {
                                    try (CodecClient client =
                                            CodecClient.connectV5(broker.mqttPort())) {
                                        client.open("", true);
                                        client.publish("$delayed/600/jobs", 1, 1, payload);
                                        return ((Acknowledgement) client.receive()).reason();
                                    }
                                }));
            }
            for (Future<ReasonCode> answer : answers) {
                assertThat(answer.get()).isEqualTo(ReasonCode.SUCCESS);
            }
        }
    }
}
