// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static io.mortise.tests.rocketmq.RocketClients.message;
import static io.mortise.tests.rocketmq.RocketClients.text;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What RocketMQ's clients send reaches the other protocols, and the other way round:
 * docs/mapping.md.
 */
class OtherProtocolsTest {
    private static @Nullable EmbeddedBroker broker;
    private static @Nullable RocketClients clients;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker =
                PassiveEntry.start(
                        RocketBroker.builder(
                                data,
                                RocketBroker.QUICK + ", topicAliases: 'bills=com.example.bills'",
                                "protocol-kafka",
                                "protocol-mqtt",
                                "protocol-amqp"));
        clients = new RocketClients(RocketBroker.address(broker));
    }

    @AfterAll
    static void stop() {
        clients.close();
        broker.close();
        clients = null;
        broker = null;
    }

    private static Message full(String topic, String body) {
        var message = new Message(topic, "TagA", "line1 more", body.getBytes(UTF_8));
        message.putUserProperty("colour", "red");
        message.putUserProperty("content-type", "text/plain");
        message.putUserProperty("m.x", "mine");
        message.getProperties().put("CORRELATION_ID", "c-1");
        return message;
    }

    private static Map<String, Object> kafka() {
        return new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + broker.port("kafka")));
    }

    private static List<ConsumerRecord<String, String>> readByKafka(String topic, int count) {
        try (var consumer =
                new KafkaConsumer<>(kafka(), new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> all =
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(topic, it.partition()))
                            .toList();
            consumer.assign(all);
            consumer.seekToBeginning(all);
            assertThat(consumer.endOffsets(all).values().stream().mapToLong(it -> it).sum())
                    .isEqualTo(count);
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            Await.until(
                    "the records",
                    () -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                        return records.size() == count;
                    });
            return records;
        }
    }

    @ParameterizedTest
    @EnumSource
    void kafkaReadsBodiesThatWereCompressed(CompressionType type) throws Exception {
        String body = "large ".repeat(2000);
        SendResult sent =
                clients.start(new DefaultMQProducer("p"), it -> it.setCompressType(type))
                        .send(full("shop%" + type, body));
        ConsumerRecord<String, String> record = readByKafka("shop." + type, 1).getFirst();
        assertThat(record.value()).isEqualTo(body);
        assertThat(record.key()).isEqualTo("line1");
        assertThat(record.partition()).isEqualTo(sent.getMessageQueue().getQueueId());
        assertThat(record.headers())
                .extracting(it -> it.key() + "=" + new String(it.value(), UTF_8))
                .contains(
                        "TAGS=TagA",
                        "KEYS=line1 more",
                        "UNIQ_KEY=" + sent.getMsgId(),
                        "colour=red",
                        "correlation-id=c-1",
                        "user.m.x=mine");
    }

    @Test
    @SuppressWarnings("deprecation") // Applications still query through their producer.
    void aQueryByKeyBeginsAtItsEndTimeAndStillFindsTimestampsOutOfOrder() throws Exception {
        long time = System.currentTimeMillis() - 60_000;
        try (var producer =
                new KafkaProducer<>(kafka(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("window", 0, time, "k", "in order"));
            for (int i = 0; i < 4_100; i++) {
                producer.send(new ProducerRecord<>("window", 0, time + 1, "k", "later"));
            }
            producer.send(new ProducerRecord<>("window", 0, time, "k", "out of order")).get();
        }
        assertThat(clients.producer().queryMessage("window", "k", 1, time, time).getMessageList())
                .extracting(RocketClients::text)
                .containsExactly("in order");
        assertThat(clients.producer().queryMessage("window", "k", 9, time, time).getMessageList())
                .extracting(RocketClients::text)
                .containsExactly("in order", "out of order");
    }

    @Test
    void halfAndDelayedMessagesAreInNoLog() throws Exception {
        Message timer = message("aside", "timer");
        timer.setDelayTimeSec(3600);
        clients.producer().send(timer);
        var decision = new AtomicReference<>(LocalTransactionState.UNKNOW);
        clients.transactional("aside", _ -> decision.get(), _ -> decision.get())
                .sendMessageInTransaction(message("aside", "half"), null);
        assertThat(readByKafka("aside", 0)).isEmpty();
        decision.set(LocalTransactionState.COMMIT_MESSAGE);
        assertThat(clients.read("aside", "aside").texts(1)).containsExactly("half");
        assertThat(readByKafka("aside", 1).getFirst().value()).isEqualTo("half");
    }

    @Test
    void kafkasCommittedRecordsAreFilteredAndRetriedUnderAnAlias() throws Exception {
        Map<String, Object> config = kafka();
        config.putAll(Map.of("transactional.id", "t", "compression.type", "lz4"));
        try (var producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (String value : List.of("aborted", "committed")) {
                var record = new ProducerRecord<>("com.example.bills", 0, "bill+1", value);
                record.headers()
                        .add("TAGS", "due".getBytes(UTF_8))
                        .add("binary", new byte[] {-1})
                        .add("two", "a\2b".getBytes(UTF_8))
                        .add("DELAY", "18".getBytes(UTF_8));
                producer.beginTransaction();
                producer.send(record).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        var inbox = new RocketClients.Inbox();
        clients.push(
                "billing",
                it -> {
                    it.subscribe("bills", "due");
                    it.registerMessageListener(
                            (MessageListenerConcurrently)
                                    (got, _) -> {
                                        inbox.messages.addAll(got);
                                        return got.getFirst().getReconsumeTimes() == 0
                                                ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                                                : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                                    });
                });
        MessageExt first = inbox.next();
        MessageExt again = inbox.next();
        assertThat(text(first) + " " + text(again)).isEqualTo("committed committed");
        assertThat(again.getMsgId()).isEqualTo(first.getMsgId());
        assertThat(again.getTopic()).isEqualTo("bills");
        assertThat(first.getProperties())
                .containsEntry("KEYS", "bill+1")
                .doesNotContainKeys("binary", "two");
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            assertThat(wire.call(105, "topic=com%example%bills", "").getRemark())
                    .contains("collides with 'bills'");
            assertThat(wire.call(310, "a=p b=com_example_bills e=0", "x").getExtFields())
                    .as("another topic")
                    .containsEntry("queueOffset", "0");
        }
    }

    @Test
    void aConsumerThatBroadcastsReadsOnBehindDeletedRecords() throws Exception {
        try (var admin = Admin.create(kafka());
                var wire = new WireClient(broker.port("rocketmq"))) {
            wire.call(310, "a=p b=cut e=0", "deleted");
            wire.call(310, "a=p b=cut e=0", "kept");
            admin.deleteRecords(
                            Map.of(new TopicPartition("cut", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            wire.call(
                    34,
                    "",
                    "{'clientID':'a','consumerDataSet':[{'groupName':'cut','messageModel':'BROADCASTING'}]}");

            String pull =
                    "consumerGroup=cut topic=cut queueId=0 queueOffset=0 maxMsgNums=9 sysFlag=0";
            assertThat(MessageDecoder.decodes(ByteBuffer.wrap(wire.call(11, pull, "").getBody())))
                    .extracting(RocketClients::text)
                    .containsExactly("kept");
        }
    }

    @Test
    void groupsOfOneNameAreToldApart() throws Exception {
        clients.producer().send(message("twins", "x"));
        try (var admin = Admin.create(kafka());
                var wire = new WireClient(broker.port("rocketmq"))) {
            admin.alterConsumerGroupOffsets(
                            "twins",
                            Map.of(new TopicPartition("twins", 1), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            wire.call(15, "consumerGroup=twins topic=twins queueId=2 commitOffset=0", "");
        }
        Await.until(
                "both groups",
                () -> groups("GET", "", "search", "twins").path("groups").size() == 2);

        JsonNode first = groups("GET", "", "search", "twins", "limit", "1");
        JsonNode second =
                groups("GET", "", "search", "twins", "after", first.path("next").asText());
        assertThat(first.findValuesAsText("protocol")).containsExactly("kafka");
        assertThat(second.findValuesAsText("protocol")).containsExactly("rocketmq");
        assertThat(groups("GET", "/twins").path("positions").findValuesAsText("partition"))
                .containsExactly("1");
        assertThat(
                        groups("GET", "/twins", "protocol", "RocketMQ")
                                .path("positions")
                                .findValuesAsText("partition"))
                .containsExactly("2");

        groups("DELETE", "/twins", "protocol", "rocketmq");
        assertThat(groups("DELETE", "/twins", "protocol", "rocketmq").path("message").asText())
                .isEqualTo("there is no group 'twins' of the protocol 'rocketmq'");
        assertThat(groups("GET", "", "search", "twins").findValuesAsText("protocol"))
                .containsExactly("kafka");
    }

    @Test
    void aConfirmedDeletionNeverDiscardsALaterCommit() throws Exception {
        clients.producer().send(message("raced", "x"));
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            for (int round = 0; round < 100; round++) {
                String queue = "consumerGroup=raced topic=raced queueId=0";
                wire.call(15, queue + " commitOffset=0", "");
                String path = "/api/v1/groups/raced/delete-offsets";
                JsonNode preview =
                        new ObjectMapper()
                                .readTree(
                                        RocketBroker.administer(
                                                broker,
                                                "POST",
                                                path,
                                                "{\"topic\": \"raced\", \"preview\": true}"));
                String body =
                        "{\"topic\": \"raced\", \"bounds\": %s}"
                                .formatted(preview.at("/loss/bounds"));
                var deletion =
                        broker.administration()
                                .handle(
                                        new Administration.Request(
                                                "POST",
                                                path,
                                                Map.of(),
                                                "application/json",
                                                body.getBytes(UTF_8)));

                wire.call(15, queue + " commitOffset=1", "");

                assertThat(deletion.toCompletableFuture().join().status()).isIn(200, 409);
                assertThat(wire.call(14, queue, "").getExtFields()).containsEntry("offset", "1");
            }
        }
    }

    /**
     * @param query name, value, name, value
     */
    private static JsonNode groups(String method, String below, String... query) {
        Map<String, String> parameters = new HashMap<>();
        for (int i = 0; i < query.length; i += 2) {
            parameters.put(query[i], query[i + 1]);
        }
        var request =
                new Administration.Request(
                        method,
                        "/api/v1/groups" + below,
                        parameters,
                        "application/json",
                        new byte[0]);
        try {
            return new ObjectMapper()
                    .readTree(
                            broker.administration()
                                    .handle(request)
                                    .toCompletableFuture()
                                    .join()
                                    .body());
        } catch (IOException noJson) {
            throw new UncheckedIOException(noJson);
        }
    }

    @Test
    void mqttBothWays() throws Exception {
        Mqtt5BlockingClient device =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        device.connect();
        try (var publishes = device.publishes(MqttGlobalPublishFilter.ALL)) {
            device.subscribeWith().topicFilter("plant/#").qos(MqttQos.AT_LEAST_ONCE).send();
            clients.producer().send(full("plant", "to mqtt"));
            Mqtt5Publish got = publishes.receive(60, TimeUnit.SECONDS).orElseThrow();
            assertThat(got.getTopic() + " " + new String(got.getPayloadAsBytes(), UTF_8))
                    .isEqualTo("plant/line1 to mqtt");
            assertThat(got.getContentType().orElseThrow().toString()).isEqualTo("text/plain");
            assertThat(UTF_8.decode(got.getCorrelationData().orElseThrow()).toString())
                    .isEqualTo("c-1");
            assertThat(got.getUserProperties().asList())
                    .extracting(it -> it.getName() + "=" + it.getValue())
                    .contains("TAGS=TagA", "colour=red", "m.x=mine");

            device.publishWith()
                    .topic("sensors/line1/temp")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload("21".getBytes(UTF_8))
                    .contentType("text/plain")
                    .correlationData("c-2".getBytes(UTF_8))
                    .userProperties()
                    .add("unit", "C")
                    .add("unit", "F")
                    .applyUserProperties()
                    .send();
            MessageExt back = clients.read("sensors", "sensors").next();
            assertThat(text(back)).isEqualTo("21");
            assertThat(back.getProperties())
                    .containsAllEntriesOf(
                            Map.of(
                                    "KEYS",
                                    "line1/temp",
                                    "unit",
                                    "C",
                                    "content-type",
                                    "text/plain",
                                    "CORRELATION_ID",
                                    "c-2"));
        } finally {
            device.disconnect();
        }
    }

    @Test
    void amqpBothWays() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        try (var connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(queue, "amq.topic", "works.#");
            var delivered = new CompletableFuture<Delivery>();
            channel.basicConsume(queue, true, (_, it) -> delivered.complete(it), _ -> {});
            clients.producer().send(full("works", "to amqp"));
            Delivery got = delivered.get(60, TimeUnit.SECONDS);
            assertThat(got.getEnvelope().getRoutingKey() + " " + new String(got.getBody(), UTF_8))
                    .isEqualTo("works.line1 to amqp");
            assertThat(got.getProperties().getCorrelationId()).isEqualTo("c-1");
            assertThat(got.getProperties().getHeaders().get("TAGS")).hasToString("TagA");

            channel.confirmSelect();
            channel.basicPublish(
                    "amq.topic",
                    "works.eu.new",
                    new AMQP.BasicProperties.Builder()
                            .correlationId("c-3")
                            .headers(Map.of("weight", 3000))
                            .build(),
                    "from amqp".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(60_000);
            var inbox = new RocketClients.Inbox();
            clients.push(
                    "works",
                    it -> {
                        it.subscribe("works", MessageSelector.bySql("weight > 2500"));
                        it.registerMessageListener(inbox);
                    });
            MessageExt back = inbox.next();
            assertThat(text(back)).isEqualTo("from amqp");
            assertThat(back.getProperties())
                    .containsAllEntriesOf(Map.of("KEYS", "eu/new", "CORRELATION_ID", "c-3"));
        }
    }

    @Test
    void aTopicsDelayHoldsForEveryKindOfSendAndForTheHttpApi() throws Exception {
        RocketBroker.administer(
                broker,
                "POST",
                "/api/v1/topics",
                "{\"name\": \"slow\", \"partitions\": 1, \"configs\": {\"delivery.delay.ms\":"
                        + " \"500\"}}");
        DefaultMQProducer producer = clients.producer();
        var transactional =
                clients.transactional(
                        "slow-transactions",
                        _ -> LocalTransactionState.COMMIT_MESSAGE,
                        _ -> LocalTransactionState.COMMIT_MESSAGE);
        Map<String, Long> sentMillis = new HashMap<>();

        sentMillis.put("one", System.currentTimeMillis());
        producer.send(message("slow", "one"));
        sentMillis.put("first", System.currentTimeMillis());
        sentMillis.put("second", System.currentTimeMillis());
        producer.send(List.of(message("slow", "first"), message("slow", "second")));
        sentMillis.put("half", System.currentTimeMillis());
        transactional.sendMessageInTransaction(message("slow", "half"), null);
        sentMillis.put("http", System.currentTimeMillis());
        RocketBroker.administer(
                broker,
                "POST",
                "/api/v1/messages",
                "{\"topic\": \"slow\", \"partition\": 0, \"value\": \"http\"}");

        clients.read("slow-readers", "slow").texts(5); // until they are due
        assertThat(readByKafka("slow", 5))
                .allSatisfy(
                        it ->
                                assertThat(it.timestamp())
                                        .isGreaterThanOrEqualTo(sentMillis.get(it.value()) + 500))
                .extracting(ConsumerRecord::value)
                .containsExactlyInAnyOrderElementsOf(sentMillis.keySet())
                .containsSubsequence("one", "first", "second");
    }
}
