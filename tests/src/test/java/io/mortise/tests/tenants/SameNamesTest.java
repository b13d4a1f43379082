// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.cluster.EmbeddedCluster;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.rocketmq.RocketClients;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Two tenants use the same topics, groups, queues and client ids in all four protocols: first on
 * the active node of a cluster, and after a failover through a broker node.
 */
@Timeout(420)
@Tag("system")
@Tag("no-rerun")
class SameNamesTest {
    private static final List<Account> ACCOUNTS =
            List.of(new Account("ann@north", "north"), new Account("bob@south", "south"));
    private static final String BEFORE = "before";
    private static final String AFTER = "after";

    @Test
    void tenantsSeeOnlyTheirOwnMessagesAndPositions(@TempDir Path folder) throws Exception {
        try (var cluster =
                new EmbeddedCluster(
                                folder,
                                """
                                topics: {defaults: {partitions: 1}}
                                plugins:
                                  protocol-kafka: {group.initial.rebalance.delay.ms: 0, groups.partitions: 1}
                                  %s
                                """
                                        .formatted(QuickPasswords.SETTING),
                                (_, builder) ->
                                        builder.plugins(
                                                        "storage-segment",
                                                        "auth-builtin",
                                                        "protocol-mqtt",
                                                        "protocol-kafka",
                                                        "protocol-amqp",
                                                        "protocol-rocketmq")
                                                // RocketMQ also opens the port two below its own.
                                                .port("rocketmq", FreePorts.range(3) + 2))
                        .start()) {
            cluster.awaitInSync();
            for (Account account : ACCOUNTS) {
                asOwner(cluster.active(), 200, "PUT /tenants/" + account.tenant(), "");
                account.create(cluster.active(), "administrator");
                asOwner(
                        cluster.active(),
                        200,
                        "POST /topics?tenant=" + account.tenant(),
                        "{'name': 'rocket'}");
            }
            exchangeMessages(cluster.active(), BEFORE);

            cluster.failOver();
            try (EmbeddedBroker node = cluster.startBrokerNode(10, "")) {
                exchangeMessages(node, AFTER);
            }
            assertThat(
                            asOwner(cluster.active(), 200, "GET /tenants/north", "")
                                    .path("isolated")
                                    .asBoolean())
                    .isTrue();
        }
    }

    private static void exchangeMessages(EmbeddedBroker node, String round) throws Exception {
        mqtt(node, round);
        kafka(node, round);
        amqp(node, round);
        rocketMq(node, round);
    }

    private static String text(Account account, String round) {
        return account.tenant() + " " + round;
    }

    /** The second round relies on the subscriptions that the first has stored. */
    private static void mqtt(EmbeddedBroker node, String round) throws Exception {
        try (Device north = ACCOUNTS.get(0).mqtt(node, "pump");
                Device south = ACCOUNTS.get(1).mqtt(node, "pump")) {
            List<Device> devices = List.of(north, south);
            if (round.equals(BEFORE)) {
                devices.forEach(it -> it.subscribe("plant/#").subscribe("$share/workers/jobs/#"));
            }
            for (String topic : List.of("plant/a", "jobs/a")) {
                for (int i = 0; i < devices.size(); i++) {
                    devices.get(i).publish(topic, text(ACCOUNTS.get(i), round) + topic);
                }
                for (int i = 0; i < devices.size(); i++) {
                    Account account = ACCOUNTS.get(i);
                    // QoS 1 may repeat a message of the first round.
                    assertThat(devices.get(i).receiveUntil(text(account, round) + topic))
                            .allMatch(it -> it.startsWith(account.tenant()));
                }
            }
            assertThat(devices).allMatch(Device::isConnected);
        }
    }

    /**
     * Each group has committed the first round, and a shared offset would hide a tenant's record.
     */
    private static void kafka(EmbeddedBroker node, String round) throws Exception {
        String mechanism = round.equals(BEFORE) ? "PLAIN" : "SCRAM-SHA-256";
        for (Account account : ACCOUNTS) {
            Map<String, Object> settings = account.kafka(node, mechanism);
            settings.put("client.id", "shop");
            try (var producer =
                    new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("orders", text(account, round))).get();
            }
        }
        for (Account account : ACCOUNTS) {
            Map<String, Object> settings = account.kafka(node, mechanism);
            settings.putAll(
                    Map.of(
                            "client.id",
                            "shop",
                            "group.id",
                            "billing",
                            "auto.offset.reset",
                            "earliest",
                            "fetch.max.wait.ms",
                            50));
            try (var consumer =
                    new KafkaConsumer<>(
                            settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of("orders"));
                List<String> values = new ArrayList<>();
                Await.until(
                        "a record for " + account.name(),
                        () -> {
                            consumer.poll(Duration.ofMillis(50))
                                    .forEach(it -> values.add(it.value()));
                            return !values.isEmpty();
                        });
                consumer.commitSync();
                assertThat(values).containsExactly(text(account, round));
            }
        }
    }

    /** The messages of the first round stay in the queues until the second. */
    private static void amqp(EmbeddedBroker node, String round) throws Exception {
        for (Account account : ACCOUNTS) {
            try (Connection connection = account.amqp(node)) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("work", true, false, false, null);
                channel.confirmSelect();
                channel.basicPublish(
                        "",
                        "work",
                        MessageProperties.PERSISTENT_BASIC,
                        text(account, round).getBytes(UTF_8));
                channel.waitForConfirmsOrDie();
                if (round.equals(AFTER)) {
                    BlockingQueue<String> inbox = new LinkedBlockingQueue<>();
                    channel.basicConsume(
                            "work",
                            true,
                            (_, it) -> inbox.add(new String(it.getBody(), UTF_8)),
                            _ -> {});
                    assertThat(inbox.poll(60, TimeUnit.SECONDS)).isEqualTo(text(account, BEFORE));
                    assertThat(inbox.poll(60, TimeUnit.SECONDS)).isEqualTo(text(account, AFTER));
                }
            }
        }
    }

    /** The groups of both tenants consume in the second round, at the same time. */
    private static void rocketMq(EmbeddedBroker node, String round) throws Exception {
        try (RocketClients north = ACCOUNTS.get(0).rocketMq(node);
                RocketClients south = ACCOUNTS.get(1).rocketMq(node)) {
            List<RocketClients> clients = List.of(north, south);
            for (int i = 0; i < clients.size(); i++) {
                clients.get(i)
                        .producer()
                        .send(RocketClients.message("rocket", text(ACCOUNTS.get(i), round)));
            }
            for (int i = 0; round.equals(AFTER) && i < clients.size(); i++) {
                Account account = ACCOUNTS.get(i);
                assertThat(clients.get(i).read("readers", "rocket").texts(2))
                        .containsExactly(text(account, BEFORE), text(account, AFTER));
            }
        }
    }
}
