// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

import org.apache.kafka.clients.producer.ProducerRecord;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * MQTT sessions that never expire: one with a retained message in flight, one positioned within a
 * transaction, and one so far behind that it catches up by way of a postings file. Since 0.4.0.
 */
final class KeptSessions implements KeptFeature {
    /** A postings file is written for each complete block of 65 536 offsets. */
    private static final int READINGS = 66_000;

    private static final int ALARM_INTERVAL = 30_000;
    private static final List<String> ALARMS =
            List.of("0 alarm 0", "0 alarm 30000", "0 alarm 60000");
    private static final int RECEIVE_MAXIMUM = 2;

    private final BrokerProcess broker;
    private final KafkaClients kafka;

    KeptSessions(BrokerProcess broker) {
        this.broker = broker;
        this.kafka = new KafkaClients(broker);
    }

    @Override
    public void fill() throws Exception {
        List.of("signs", "steps", "meters").forEach(new AdminClient(broker)::createTopic);
        Tool.run(broker, "mosquitto_pub -t signs/door -r -q 1 -m closed");
        receivePartly("display", "signs/door", 0, 1);

        Tool.run(broker, session("early") + " -t meters/alarm -E");
        Tool.run(broker, session("late") + " -t meters/alarm -E");
        // Equal timestamps and small batches make the records compress well in the fixture.
        long now = System.currentTimeMillis();
        try (var producer = kafka.producer(Map.of("batch.size", 8_192, "linger.ms", 1_000))) {
            for (int i = 0; i < READINGS; i++) {
                boolean alarm = i % ALARM_INTERVAL == 0;
                producer.send(
                        new ProducerRecord<>(
                                "meters",
                                0,
                                now,
                                alarm ? "alarm" : "x",
                                alarm ? "alarm " + i : ""));
            }
        }
        assertThat(resume("early", ALARMS.size())).isEqualTo(ALARMS);
    }

    @Override
    public void fillMore() throws Exception {
        Tool.run(broker, session("robot") + " -t steps -E");
        kafka.commit("steps", "0", "1", "2", "3", "4", "5");
        receivePartly("robot", "steps", 2, RECEIVE_MAXIMUM);
    }

    /** Acknowledges some messages, receives more without acknowledging them, and disconnects. */
    private void receivePartly(String clientId, String filter, int acknowledged, int inFlight)
            throws InterruptedException {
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
                    .receiveMaximum(RECEIVE_MAXIMUM)
                    .applyRestrictions()
                    .send();
            client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
            for (int i = 0; i < acknowledged + inFlight; i++) {
                Mqtt5Publish message = messages.receive(60, TimeUnit.SECONDS).orElseThrow();
                if (i < acknowledged) {
                    message.acknowledge();
                }
            }
            client.disconnect();
        }
    }

    @Override
    public void check() throws Exception {
        assertThat(resume("display", 1)).containsExactly("1 closed");
        assertThat(resume("robot", 4)).containsExactly("0 2", "0 3", "0 4", "0 5");
    }

    @Override
    public void checkAgain() throws Exception {
        assertThat(resume("late", ALARMS.size())).isEqualTo(ALARMS);
    }

    /**
     * Returns the retain flag and the payload of a session's next messages. The client subscribes
     * to an unrelated filter, so all that it receives comes from the stored session.
     */
    private List<String> resume(String clientId, int count)
            throws IOException, InterruptedException {
        return Tool.run(broker, session(clientId) + " -t signs/unused -F '%r %p' -C " + count);
    }

    private static String session(String clientId) {
        return "mosquitto_sub -V mqttv5 -c -x 4294967295 -q 1 -i " + clientId;
    }
}
