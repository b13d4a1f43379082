// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.spi.testing.Await;
import io.mortise.tests.console.Browser;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;

/**
 * Every kind of reader gets records that are only in packs on MinIO, and a tenant's quota counts
 * them.
 */
@Tag("system")
@Timeout(900)
class StoreTopicReadersTest {
    private static final List<String> VALUES =
            StoreCluster.values("order", 20).stream().map("{\"text\":\"%s\"}"::formatted).toList();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void allReadersGetTheBodiesOfStubs() throws Exception {
        try (var minio = new MinioBucket(folder);
                var cluster =
                        new ClusterProcesses(
                                folder,
                                3,
                                "plugins:\n" + minio.config(3_600),
                                "electionTimeoutMillis: 4000")) {
            BrokerProcess node = cluster.node(cluster.addBrokerNode());
            MinioBucket.awaitReady(cluster.start());
            BrokerProcess active = cluster.node(cluster.awaitActive());
            active.command("topic", "create", "orders", "--partitions", "1");
            new Device(active.mqttPort(), "away", true).subscribe("orders/#", 1).close();
            var factory = new ConnectionFactory();
            factory.setPort(active.amqpPort());
            try (var amqp = factory.newConnection();
                    var producer =
                            new KafkaProducer<>(
                                    Map.<String, Object>of("bootstrap.servers", node.bootstrap()),
                                    new StringSerializer(),
                                    new StringSerializer())) {
                var channel = amqp.createChannel();
                channel.queueDeclare("jobs", true, false, false, null);
                channel.queueBind("jobs", "amq.topic", "orders.#");
                StoreCluster.send(producer, "orders", VALUES);

                List<String> queued = new CopyOnWriteArrayList<>();
                channel.basicConsume(
                        "jobs",
                        true,
                        (_, it) -> queued.add(new String(it.getBody(), UTF_8)),
                        _ -> {});
                cluster.await("the queue's messages", () -> queued.equals(VALUES));
                try (var away = new Device(active.mqttPort(), "away", true)) {
                    assertThat(away.receiveUntil(VALUES.getLast())).isEqualTo(VALUES);
                }
                assertThat(read(node, "orders")).isEqualTo(VALUES);
                checkRocketMq(active);
                checkConnectors(cluster, active);
                try (var browser = new Browser(active)) {
                    browser.step("logInByLink", Browser.token(active.command("console")));
                    browser.step("packedTopic", "orders", "<order19>");
                }
                JsonNode partition =
                        new AdminClient(active)
                                .call("GET", "/topics/orders")
                                .at("/partitionDetails/0");
                assertThat(partition.path("packedBytes").asLong()).isGreaterThan(40_000);
                assertThat(partition.path("localBytes").asLong()).isLessThan(3_000);
            }
            checkQuota(cluster, active, node);
        }
    }

    private static void checkQuota(
            ClusterProcesses cluster, BrokerProcess active, BrokerProcess node) throws Exception {
        var api = new AdminClient(active);
        active.command("tenant", "create", "acme");
        active.command("topic", "create", "orders", "--tenant", "acme", "--partitions", "1");
        api.call("PUT", "/users/eve@acme?tenant=acme", Map.of("password", "acme1word"));
        active.command("acl", "add", "--tenant", "acme", "--user", "eve@acme", "orders");
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                node.bootstrap(),
                                "security.protocol",
                                "SASL_PLAINTEXT",
                                "sasl.mechanism",
                                "PLAIN",
                                "sasl.jaas.config",
                                PlainLoginModule.class.getName()
                                        + " required username='eve@acme' password='acme1word';"),
                        new StringSerializer(),
                        new StringSerializer())) {
            StoreCluster.send(producer, "orders", VALUES);
            active.command("tenant", "config", "acme", "--set", "stored.bytes=30KB");
            cluster.await(
                    "the quota's refusal",
                    () ->
                            catchThrowable(
                                                    () ->
                                                            StoreCluster.send(
                                                                    producer,
                                                                    "orders",
                                                                    List.of("x")))
                                            instanceof ExecutionException e
                                    && e.getCause() instanceof PolicyViolationException);
        }
        assertThat(
                        api.call("GET", "/topics/orders?tenant=acme")
                                .at("/partitionDetails/0/localBytes")
                                .asLong())
                .isBetween(1L, 20_000L);
    }

    private static List<String> read(BrokerProcess node, String topic) {
        return KafkaRead.all(node.bootstrap(), topic).stream().map(ConsumerRecord::value).toList();
    }

    private void checkRocketMq(BrokerProcess active) throws Exception {
        System.setProperty(
                "rocketmq.client.logRoot",
                Path.of("target", "rocketmq-clients").toAbsolutePath().toString());
        var consumer = new DefaultLitePullConsumer("pullers");
        consumer.setNamesrvAddr("127.0.0.1:" + active.rocketMqPort());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.start();
        try {
            consumer.assign(consumer.fetchMessageQueues("orders"));
            List<String> pulled = new ArrayList<>();
            Await.until(
                    "RocketMQ's messages",
                    () ->
                            pulled.addAll(
                                            consumer.poll(100).stream()
                                                    .map(it -> new String(it.getBody(), UTF_8))
                                                    .toList())
                                    && pulled.equals(VALUES));
        } finally {
            consumer.shutdown();
        }
    }

    private void checkConnectors(ClusterProcesses cluster, BrokerProcess active) throws Exception {
        active.command("topic", "create", "copies", "--partitions", "1");
        Map<String, String> settings =
                Map.of(
                        "file",
                        "path: out\nformat: text",
                        "sql",
                        "sql: SELECT payload.text FROM input\noutput.topic: copies");
        for (var it : settings.entrySet()) {
            Path config =
                    Files.writeString(
                            folder.resolve("connector.yaml"), "topics: orders\n" + it.getValue());
            active.command(
                    "connector",
                    "create",
                    it.getKey(),
                    "--plugin",
                    "connector-" + it.getKey(),
                    "--config",
                    config.toString());
        }
        cluster.await("the query's results", () -> read(active, "copies").equals(VALUES));
        cluster.await(
                "the sink's file",
                () ->
                        !TieredBrokers.objectsWith(
                                        active.data().resolve("connector-file/out"),
                                        String.join("\n", VALUES))
                                .isEmpty());
    }
}
