// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static io.mortise.tests.rocketmq.grpc.GrpcClients.body;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.clients;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.message;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.only;
import static io.mortise.tests.rocketmq.grpc.GrpcClients.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.SendReceipt;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** RocketMQ's 5.x Java client, as its users use it. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class JavaClientTest {
    private static GrpcBroker bed;
    private static Producer producer;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        bed = GrpcBroker.start(data);
        producer = bed.producer(bed.configuration());
    }

    @AfterEach
    void stopPushConsumers() {
        bed.beginClosingPushConsumers();
    }

    @AfterAll
    static void stop() {
        bed.close();
        bed = null;
        producer = null;
    }

    @Test
    void aMessageArrivesAsItWasSent() throws Exception {
        SendReceipt sent =
                producer.send(
                        message("plain", "größe")
                                .setTag("a")
                                .setKeys("k1", "k2")
                                .addProperty("city", "杭州")
                                .build());

        SimpleConsumer withoutTls =
                bed.simple(
                        bed.configuration().enableSsl(false),
                        "plain",
                        "plain",
                        FilterExpression.SUB_ALL);
        MessageView got = receive(withoutTls, 1).getFirst();

        assertThat(body(got)).isEqualTo("größe");
        assertThat(got.getMessageId()).isEqualTo(sent.getMessageId());
        assertThat(got.getTopic()).isEqualTo("plain");
        assertThat(got.getTag()).contains("a");
        assertThat(got.getKeys()).containsExactly("k1", "k2");
        assertThat(got.getProperties()).isEqualTo(Map.of("city", "杭州"));
        assertThat(got.getDeliveryAttempt()).isEqualTo(1);
        withoutTls.ack(got);
        withoutTls.ack(got); // as after an answer that was lost
    }

    @Test
    void aBodyOfManyFramesGoesThrough() throws Exception {
        byte[] large = new byte[900_000];
        new Random(1).nextBytes(large);
        producer.send(message("large", "x").setBody(large).build());

        assertThat(receive(bed.simple("large", "large"), 1).getFirst().getBody())
                .isEqualTo(ByteBuffer.wrap(large));
    }

    @Test
    void kafkaReadsAndWritesTheSameTopic() throws Exception {
        bed.topic("shared", 1, "NORMAL");
        producer.send(
                message("shared", "by gRPC").setKeys("k").addProperty("city", "Köln").build());
        try (var kafka =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", bed.address("kafka")),
                        new StringSerializer(),
                        new StringSerializer())) {
            var record = new ProducerRecord<String, String>("shared", "by Kafka");
            record.headers().add("TAGS", "t".getBytes(UTF_8)).add("city", "Bonn".getBytes(UTF_8));
            kafka.send(record).get();
        }

        var first = KafkaRead.all(bed.address("kafka"), "shared").getFirst();
        MessageView second = receive(bed.simple("shared", "shared"), 2).getLast();

        assertThat(List.of(first.key(), first.value())).containsExactly("k", "by gRPC");
        assertThat(first.headers().lastHeader("city").value()).asString(UTF_8).isEqualTo("Köln");
        assertThat(body(second)).isEqualTo("by Kafka");
        assertThat(second.getTag()).contains("t");
        assertThat(second.getProperties()).isEqualTo(Map.of("city", "Bonn"));
    }

    @Test
    void filtersByTagAndBySql() throws Exception {
        for (int i = 0; i < 12; i++) {
            producer.send(
                    message("filtered", "m" + i)
                            .setTag("t" + i % 6)
                            .addProperty("n", "" + i)
                            .build());
        }
        var tags = new FilterExpression("t1 || t4");
        var sql = new FilterExpression("n > 8 AND TAGS <> 't4'", FilterExpressionType.SQL92);

        assertThat(only(bed.simple(bed.configuration(), "by-tag", "filtered", tags), 4))
                .containsExactlyInAnyOrder("m1", "m4", "m7", "m10");
        assertThat(only(bed.simple(bed.configuration(), "by-sql", "filtered", sql), 2))
                .containsExactlyInAnyOrder("m9", "m11");
    }

    @Test
    void clientsOfDifferentNamespacesMeet() throws Exception {
        bed.producer(bed.configuration().setNamespace("west"))
                .send(message("common", "west").build());
        producer.send(message("common", "none").build());

        SimpleConsumer north =
                bed.simple(
                        bed.configuration().setNamespace("north"),
                        "common",
                        "common",
                        FilterExpression.SUB_ALL);

        assertThat(only(north, 2)).containsExactlyInAnyOrder("west", "none");
        assertThat(bed.broker.broker().topics().find(TenantId.DEFAULT, "west.common")).isNull();
    }

    @Test
    void aTopicThatExistsUnderANamespaceStaysApart() throws Exception {
        bed.topic("east%spaced", 1, "NORMAL");
        bed.producer(bed.configuration().setNamespace("east"))
                .send(message("spaced", "east").build());
        producer.send(message("spaced", "none").build());

        SimpleConsumer east =
                bed.simple(
                        bed.configuration().setNamespace("east"),
                        "spaced",
                        "spaced",
                        FilterExpression.SUB_ALL);

        assertThat(only(east, 1)).containsExactly("east");
    }

    @Test
    void whatIsNotAcknowledgedComesAgainAndAtLastIsADeadLetter() throws Exception {
        bed.group("forgetful", false, 1);
        SendReceipt sent = producer.send(message("forgotten", "x").build());
        SimpleConsumer consumer = bed.simple("forgetful", "forgotten");

        MessageView first = receive(consumer, 1, Duration.ofMillis(100)).getFirst();
        MessageView second = receive(consumer, 1).getFirst();

        assertThat(List.of(first.getDeliveryAttempt(), second.getDeliveryAttempt()))
                .containsExactly(1, 2);
        assertThatThrownBy(() -> consumer.ack(first)).hasMessageContaining("40013");
        consumer.changeInvisibleDuration(second, Duration.ofMillis(10));
        MessageView dead = receive(bed.simple("undertaker", "%DLQ%forgetful"), 1).getFirst();
        assertThat(dead.getMessageId()).isEqualTo(sent.getMessageId());
        assertThat(only(consumer, 0)).isEmpty();
    }

    @Test
    void aPushConsumerRetriesByTheGroupsPolicy() throws Exception {
        bed.group("picky", false, 2);
        Map<String, List<Integer>> attempts = new ConcurrentHashMap<>();
        bed.push(
                "picky",
                "pushed",
                each -> {
                    attempts.computeIfAbsent(body(each), _ -> new CopyOnWriteArrayList<>())
                            .add(each.getDeliveryAttempt());
                    return body(each).equals("bad") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
                });
        for (int i = 0; i < 200; i++) {
            var _ = producer.sendAsync(message("pushed", "m" + i).build());
        }
        producer.send(message("pushed", "bad").build());

        assertThat(only(bed.simple("undertaker", "%DLQ%picky"), 1)).containsExactly("bad");
        Await.until(
                "the group has no lag",
                () -> attempts.size() == 201 && bed.lag("picky", "pushed") == 0);
        assertThat(attempts.remove("bad")).containsExactly(1, 2, 3);
        assertThat(attempts.values()).containsOnly(List.of(1));
    }

    @Test
    void twoPushConsumersKeepTheOrderOfEachMessageGroup() throws Exception {
        bed.topic("ordered", 2, "FIFO");
        bed.group("orderly", true, 2);
        Map<String, List<String>> seen = new ConcurrentHashMap<>();
        MessageListener listener =
                each -> {
                    seen.computeIfAbsent(
                                    each.getMessageGroup().orElseThrow(),
                                    _ -> new CopyOnWriteArrayList<>())
                            .add(body(each));
                    return body(each).equals("7") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
                };
        bed.push("orderly", "ordered", listener);
        bed.push("orderly", "ordered", listener);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            expected.addAll(i == 7 ? List.of("7", "7", "7") : List.of("" + i));
            for (String account : List.of("a", "b", "c")) {
                producer.send(message("ordered", "" + i).setMessageGroup(account).build());
            }
        }

        Await.until(
                "all is consumed",
                () -> seen.values().stream().filter(it -> it.contains("19")).count() == 3);
        assertThat(seen.values()).containsOnly(expected);
        assertThat(only(bed.simple("undertaker", "%DLQ%orderly"), 3)).containsOnly("7");
    }

    @Test
    void aDelayedMessageComesWhenItIsDueUnlessItIsRecalled() throws Exception {
        bed.topic("later", 1, "DELAY");
        SimpleConsumer consumer = bed.simple("later", "later");
        long due = System.currentTimeMillis() + 1500;
        SendReceipt far =
                producer.send(
                        message("later", "recalled").setDeliveryTimestamp(due + 600_000).build());
        producer.send(message("later", "due").setDeliveryTimestamp(due).build());

        assertThat(producer.recallMessage("later", far.getRecallHandle()).getMessageId())
                .isEqualTo(far.getMessageId());
        MessageView got = receive(consumer, 1).getFirst();

        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due);
        assertThat(body(got)).isEqualTo("due");
        assertThat(got.getDeliveryTimestamp()).contains(due);
        assertThatThrownBy(() -> producer.recallMessage("later", far.getRecallHandle()))
                .hasMessageContaining("already recalled");
    }

    @Test
    void aTransactionIsDecidedByItsProducerOrByACheckBack() throws Exception {
        bed.topic("paid", 1, "TRANSACTION");
        Set<String> asked = ConcurrentHashMap.newKeySet();
        var knows = new AtomicBoolean();
        Producer payer =
                bed.closing(
                        clients()
                                .newProducerBuilder()
                                .setClientConfiguration(bed.configuration().build())
                                .setTransactionChecker(
                                        half -> {
                                            asked.add(body(half));
                                            return knows.get()
                                                    ? TransactionResolution.COMMIT
                                                    : TransactionResolution.UNKNOWN;
                                        })
                                .build());
        SimpleConsumer consumer = bed.simple("paid", "paid");

        half(payer, "orphan");
        half(payer, "rolled back").rollback();
        half(payer, "committed").commit();
        Await.until("the producer is asked", () -> asked.contains("orphan"));

        assertThat(only(consumer, 1)).containsExactly("committed");
        knows.set(true);
        assertThat(only(consumer, 1)).containsExactly("orphan");
    }

    private static Transaction half(Producer payer, String body) throws ClientException {
        Transaction transaction = payer.beginTransaction();
        payer.send(message("paid", body).build(), transaction);
        return transaction;
    }

    @Test
    void mqadminListsClientsAndAsksAConsumerForItsThreads() throws Exception {
        bed.topic("listed", 1, "NORMAL");
        var admin = bed.admin();
        var builder =
                clients().newProducerBuilder().setClientConfiguration(bed.configuration().build());
        try (var _ = builder.setTopics("listed").build();
                var _ =
                        bed.simple(
                                bed.configuration(),
                                "listed",
                                "listed",
                                new FilterExpression("a || b"))) {
            var group = admin.examineConsumerConnectionInfo("listed");
            var consumer = group.getConnectionSet().iterator().next();

            assertThat(consumer.getLanguage()).hasToString("JAVA");
            assertThat(consumer.getClientAddr()).startsWith("127.0.0.1:");
            assertThat(group.getSubscriptionTable().get("listed").getTagsSet())
                    .containsOnly("a", "b");
            assertThat(admin.examineProducerConnectionInfo("listed", "listed").getConnectionSet())
                    .hasSize(1);
            assertThat(admin.getAllProducerInfo(bed.brokerAddress).getData()).containsKey("listed");
            assertThat(
                            admin.getConsumerRunningInfo("listed", consumer.getClientId(), true)
                                    .formatString())
                    .contains("CONSUME_ACTIVELY", "a || b", "mqadminListsClients");
            assertThat(deleteGroup("listed")).contains("has members");
        }
        assertThatThrownBy(() -> admin.examineConsumerConnectionInfo("listed"))
                .hasMessageContaining("not online");
        assertThat(admin.getAllProducerInfo(bed.brokerAddress).getData())
                .doesNotContainKey("listed");
    }

    private static String deleteGroup(String name) {
        var request =
                new Administration.Request(
                        "DELETE",
                        "/api/v1/groups/" + name,
                        Map.of(),
                        "application/json",
                        new byte[0]);
        return new String(
                bed.broker.administration().handle(request).toCompletableFuture().join().body(),
                UTF_8);
    }

    @Test
    void theClientKnowsATopicsType() throws Exception {
        bed.topic("typed", 1, "FIFO");

        assertThatThrownBy(() -> producer.send(message("typed", "x").build()))
                .hasMessageContaining("FIFO");
    }

    @Test
    void acknowledgementsAndReceiptsOutliveARestartAndClientsGoOn(@TempDir Path data)
            throws Exception {
        EmbeddedBroker first = PassiveEntry.start(GrpcBroker.builder(data));
        int port = first.port("rocketmq-grpc");
        try (var before = new GrpcBroker(first)) {
            Producer sender = before.producer(before.configuration());
            before.group("kept", false, 0);
            SimpleConsumer consumer = before.simple("kept", "kept");
            List<MessageView> open = new ArrayList<>();
            for (String text : List.of("done", "open", "done")) {
                sender.send(message("kept", text).build());
            }
            for (MessageView each : receive(consumer, 3)) {
                if (body(each).equals("done")) {
                    consumer.changeInvisibleDuration(each, Duration.ofMinutes(5));
                    consumer.ack(each);
                } else {
                    open.add(each);
                }
            }
            sender.send(message("kept", "pushed").build());
            String pushed =
                    before.raw()
                            .receive(RawClient.poll("kept", "kept").setAutoRenew(true))
                            .getFirst()
                            .getSystemProperties()
                            .getReceiptHandle();
            first.close();

            try (var after =
                    PassiveEntry.start(GrpcBroker.builder(data).port("rocketmq-grpc", port))) {
                Await.until("the producer is back", () -> sends(sender));
                List<MessageView> again = new ArrayList<>();
                Await.until(
                        "the consumer is back",
                        () -> receivesInto(consumer, again) && !again.isEmpty());
                assertThat(again).extracting(GrpcClients::body).containsOnly("new");
                consumer.ack(open.getFirst());
                assertThat(before.raw().acknowledge("kept", "kept", pushed).getStatus().getCode())
                        .hasToString("OK");
                assertThat(after.broker().topics().find(TenantId.DEFAULT, "rocketmq.dlq.kept"))
                        .isNull();
            }
        }
    }

    @Test
    void leavesItsUsualPortToAListenerThatIsConfiguredWithIt(@TempDir Path data) throws Exception {
        // The plugin of that listener is left out, so that the test binds no fixed port.
        String config = "listeners: {admin: {port: 8081}}";
        try (var broker =
                GrpcBroker.builder(data)
                        .config(config)
                        .usualPorts()
                        .port("kafka", 0)
                        .port("rocketmq", 0)
                        .start()) {
            assertThat(broker.port("rocketmq-grpc")).isNotEqualTo(8081);
        }
    }

    private static boolean sends(Producer sender) {
        return sender.sendAsync(message("kept", "new").build())
                .handle((_, failure) -> failure == null)
                .join();
    }

    private static boolean receivesInto(SimpleConsumer consumer, List<MessageView> all) {
        return consumer.receiveAsync(32, Duration.ofMinutes(10))
                .handle((got, failure) -> failure == null && all.addAll(got))
                .join();
    }
}
