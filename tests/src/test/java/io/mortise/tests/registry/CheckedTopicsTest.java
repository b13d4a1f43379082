// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubRecException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.KafkaRead;
import io.mortise.tests.rocketmq.RocketClients;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;

import jakarta.jms.JMSContext;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A topic's subject guards it against each protocol's real client. */
class CheckedTopicsTest {
    private static final String HOST = "127.0.0.1";
    private static final String READING =
            "{'type': 'object', 'properties': {'celsius': {'type': 'number'}}, 'required':"
                    + " ['celsius']}";
    private static final String GOOD = "{\"celsius\": 21}";
    private static final String BAD = "{\"celsius\": \"warm\"}";
    private static final String PATH = "at /celsius";

    @TempDir private static Path folder;

    private static EmbeddedBroker broker;
    private static RegistryClient registry;
    private static int avroId;

    @BeforeAll
    static void start() throws Exception {
        broker =
                EmbeddedBroker.builder(folder)
                        .plugins(
                                "storage-segment",
                                "storage-memory",
                                "schema-registry",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp",
                                "protocol-rocketmq",
                                "protocol-nats",
                                "connector-copy")
                        .start();
        registry = new RegistryClient(broker.port("schema-registry"), "");
        registry.register("reading", READING, "'schemaType': 'JSON'");
        avroId =
                registry.register(
                        "order",
                        "{'type': 'record', 'name': 'O', 'fields': [{'name': 'item', 'type':"
                                + " 'string'}]}",
                        "");
    }

    @AfterAll
    static void stop() {
        registry.close();
        broker.close();
    }

    @Test
    void mqttGetsAReasonCodeAndKeepsItsRetainedMessage() throws Exception {
        createTopic("mqtt", "reading", "payload");
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .serverHost(HOST)
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        client.connect();
        var retained =
                Mqtt5Publish.builder().topic("mqtt/a").qos(MqttQos.AT_LEAST_ONCE).retain(true);
        client.publish(retained.payload(bytes(GOOD)).build());

        assertThatExceptionOfType(Mqtt5PubAckException.class)
                .isThrownBy(() -> client.publish(retained.payload(bytes(BAD)).build()))
                .satisfies(
                        it -> {
                            assertThat(it.getMqttMessage().getReasonCode())
                                    .isEqualTo(Mqtt5PubAckReasonCode.PAYLOAD_FORMAT_INVALID);
                            assertThat(
                                            it.getMqttMessage()
                                                    .getReasonString()
                                                    .orElseThrow()
                                                    .toString())
                                    .contains("'reading'", PATH);
                        });
        for (String address : List.of("mqtt/a", "$delayed/1/mqtt/a")) {
            assertThatExceptionOfType(Mqtt5PubRecException.class)
                    .isThrownBy(
                            () ->
                                    client.publishWith()
                                            .topic(address)
                                            .qos(MqttQos.EXACTLY_ONCE)
                                            .payload(bytes(BAD))
                                            .send());
        }
        try (var received = client.publishes(MqttGlobalPublishFilter.ALL)) {
            client.subscribeWith().topicFilter("mqtt/#").send();
            assertThat(received.receive().getPayloadAsBytes()).asString().isEqualTo(GOOD);
        }
        client.publish(retained.payload(new byte[0]).build());
        client.disconnect();
        assertThat(stored("mqtt")).doesNotContain(BAD).startsWith(GOOD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "lz4"})
    void kafkaNamesTheRecordAndItsProducerContinues(String codec) throws Exception {
        String topic = createTopic("kafka-" + codec, "reading", "payload");
        try (var producer = producer(codec)) {
            var innocent = producer.send(new ProducerRecord<>(topic, bytes(GOOD)));
            var guilty = producer.send(new ProducerRecord<>(topic, bytes(BAD)));
            producer.flush();

            assertThatThrownBy(guilty::get)
                    .hasCauseInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining(PATH);
            assertThatThrownBy(innocent::get).hasMessageContaining("part of a batch");
            send(producer, new ProducerRecord<>(topic, bytes(GOOD)));
            send(producer, new ProducerRecord<>(topic, bytes("key"), null));
        }
        assertThat(stored(topic)).containsExactly(GOOD, null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "zstd"})
    void aSchemaIsNamedBeforeTheValueOrInAHeader(String codec) throws Exception {
        String payloads = createTopic("avro-" + codec, "order", "payload");
        String ids = createTopic("ids-" + codec, "order", "id");
        var guid =
                UUID.fromString(registry.call("GET /schemas/ids/" + avroId).path("guid").asText());
        byte[] byGuid =
                ByteBuffer.allocate(17)
                        .put((byte) 1)
                        .putLong(guid.getMostSignificantBits())
                        .putLong(guid.getLeastSignificantBits())
                        .array();
        try (var producer = producer(codec)) {
            for (String topic : List.of(payloads, ids)) {
                send(producer, new ProducerRecord<>(topic, withId(avroId, 2, 'x')));
                var inHeader = new ProducerRecord<byte[], byte[]>(topic, new byte[] {2, 'y'});
                inHeader.headers().add("__value_schema_id", byGuid);
                send(producer, inHeader);

                assertThatThrownBy(
                                () ->
                                        send(
                                                producer,
                                                new ProducerRecord<>(topic, withId(1, 2, 'x'))))
                        .hasMessageContaining("no version has the id 1");
                assertThatThrownBy(
                                () ->
                                        send(
                                                producer,
                                                new ProducerRecord<>(
                                                        topic, bytes("{\"item\": \"x\"}"))))
                        .hasMessageContaining("no schema id");
            }
            assertThatThrownBy(
                            () ->
                                    send(
                                            producer,
                                            new ProducerRecord<>(payloads, withId(avroId, 8, 'x'))))
                    .hasMessageContaining("ends too early at /item");
            send(producer, new ProducerRecord<>(ids, withId(avroId, 8, 'x')));
        }
        assertThat(stored(payloads)).hasSize(2);
        assertThat(stored(ids)).hasSize(3);
    }

    @Test
    void aHeaderCannotSupplyAPartOfTheValue() throws Exception {
        int proto =
                registry.register(
                        "spot",
                        "syntax = 'proto3'; message S { int32 x = 1; }",
                        "'schemaType': 'PROTOBUF'");
        String orders = createTopic("split-avro", "order", "payload");
        String spots = createTopic("split-proto", "spot", "payload");
        try (var producer = producer("none")) {
            send(producer, withHeader(spots, withId(proto, 0), 8, 5));

            for (var record :
                    List.of(
                            withHeader(orders, withId(avroId, 2), 'x'),
                            withHeader(orders, new byte[] {0}, 0, 0, 0, avroId, 2, 'x'),
                            withHeader(spots, withId(proto, 0, 8), 5),
                            withHeader(spots, withId(proto), 0, 8, 5))) {
                assertThatThrownBy(() -> send(producer, record))
                        .hasMessageContaining("does not fit");
            }
        }
        assertThat(stored(orders)).isEmpty();
        assertThat(stored(spots)).hasSize(1);
    }

    private static ProducerRecord<byte[], byte[]> withHeader(
            String topic, byte[] header, int... value) {
        var record =
                new ProducerRecord<byte[], byte[]>(
                        topic, Arrays.copyOfRange(withId(0, value), 5, 5 + value.length));
        record.headers().add("__value_schema_id", header);
        return record;
    }

    @Test
    void theValuesOfABatchShareALimitOfWork() throws Exception {
        String schema = "{'type': 'record', 'name': 'R0', 'fields': []}";
        for (int i = 1; i < 16; i++) {
            schema =
                    "{'type': 'record', 'name': 'R%d', 'fields': [{'name': 'a', 'type': %s}, {'name': 'b', 'type': 'R%d'}]}"
                            .formatted(i, schema, i - 1);
        }
        byte[] empty = withId(registry.register("doubling", schema, ""));
        String topic = createTopic("doubling", "doubling", "payload");
        try (var producer = producer("none")) {
            send(producer, new ProducerRecord<>(topic, empty));

            var first = producer.send(new ProducerRecord<>(topic, empty));
            for (int i = 0; i < 200; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, empty));
            }
            producer.flush();

            assertThatThrownBy(first::get).hasMessageContaining("batch");
        }
        assertThat(stored(topic)).hasSize(1);
    }

    @Test
    void protobufMustHaveTheFieldsOfItsMessage() throws Exception {
        int id =
                registry.register(
                        "point",
                        "syntax = 'proto3'; message A {} message P { int32 x = 1; }",
                        "'schemaType': 'PROTOBUF'");
        String topic = createTopic("points", "point", "payload");
        try (var producer = producer("none")) {
            send(producer, new ProducerRecord<>(topic, withId(id, 2, 2, 8, 5)));

            assertThatThrownBy(
                            () -> send(producer, new ProducerRecord<>(topic, withId(id, 0, 8, 5))))
                    .hasMessageContaining("the fields [1] do not match A");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void amqpClosesTheChannelWithTheCause(boolean transacted) throws Exception {
        String topic = createTopic("amqp-" + transacted, "reading", "payload");
        var factory = new ConnectionFactory();
        factory.setUri("amqp://" + HOST + ":" + broker.port("amqp"));
        try (Connection connection = factory.newConnection()) {
            publish(connection.createChannel(), transacted, topic, GOOD);
            Channel refused = connection.createChannel();

            assertThatThrownBy(() -> publish(refused, transacted, topic, BAD));
            assertThat(refused.getCloseReason())
                    .hasMessageContainingAll("PRECONDITION_FAILED", PATH);
        }
        assertThat(stored(topic)).containsExactly(GOOD);
    }

    private static void publish(Channel channel, boolean transacted, String topic, String body)
            throws Exception {
        var _ = transacted ? channel.txSelect() : channel.confirmSelect();
        channel.basicPublish(
                "amq.topic", topic + ".a", MessageProperties.PERSISTENT_BASIC, bytes(body));
        var _ = transacted ? channel.txCommit() : channel.waitForConfirms();
    }

    @Test
    void jmsGetsAnExceptionAndContinues() throws Exception {
        createTopic("jms", "reading", "payload");
        try (JMSContext jms =
                new JmsConnectionFactory("amqp://" + HOST + ":" + broker.port("amqp"))
                        .createContext()) {
            var destination = jms.createTopic("jms.a");

            assertThatThrownBy(() -> jms.createProducer().send(destination, BAD))
                    .hasMessageContaining(PATH);
            jms.createProducer().send(destination, GOOD);
        }
        assertThat(stored("jms")).containsExactly(GOOD);
    }

    @Test
    void rocketMqRefusesPromptAndDelayedMessages() throws Exception {
        createTopic("rocket", "reading", "payload");
        try (var clients = new RocketClients(HOST + ":" + broker.port("rocketmq"), null)) {
            var producer = clients.producer();
            var message = RocketClients.message("rocket", BAD);

            assertThatThrownBy(() -> producer.send(message))
                    .hasMessageContainingAll("CODE: 13", PATH);
            message.setDelayTimeSec(1);
            assertThatThrownBy(() -> producer.send(message)).hasMessageContaining(PATH);
            producer.send(RocketClients.message("rocket", GOOD));
        }
        assertThat(stored("rocket")).containsExactly(GOOD);
    }

    @Test
    void natsGetsAnErrorAndStaysConnected() throws Exception {
        createTopic("nats", "reading", "payload");
        var error = new CompletableFuture<String>();
        var listener =
                new ErrorListener() {
                    @Override
                    public void errorOccurred(io.nats.client.Connection connection, String text) {
                        error.complete(text);
                    }
                };
        try (var nats =
                Nats.connect(
                        Options.builder()
                                .server(HOST + ":" + broker.port("nats"))
                                .errorListener(listener)
                                .noReconnect()
                                .build())) {
            nats.publish("nats.a", bytes(BAD));
            assertThat(error.get()).contains(PATH);
            nats.publish("nats.a", bytes(GOOD));
            nats.flush(Duration.ofMinutes(1));
        }
        assertThat(stored("nats")).containsExactly(GOOD);
    }

    @Test
    void theHttpApiIsCheckedWithAndWithoutAPartition() throws Exception {
        createTopic("http", "reading", "payload");
        for (String more : List.of("", ", 'partition': 0")) {
            assertThat(publish(400, "http", BAD, more)).contains("SCHEMA_MISMATCH", PATH);
            publish(200, "http", GOOD, more);
        }
        assertThat(stored("http")).containsExactly(GOOD, GOOD);
    }

    @Test
    void aConnectorFailsAtAValueThatItsTargetRefuses() throws Exception {
        createTopic("copies", "reading", "payload");
        publish(200, "originals", BAD, "");
        call(
                200,
                "POST",
                "/connectors",
                "{'name': 'copy', 'plugin': 'connector-copy', 'topics': ['originals'], 'settings':"
                        + " {'output.topic': 'copies'}}");

        Await.until("the failure", () -> call(200, "GET", "/connectors/copy", "").contains(PATH));
        assertThat(stored("copies")).isEmpty();
    }

    @Test
    void valuesAreDecodedWithoutAUrl() throws Exception {
        String json = "{\"item\":\"x\"}";
        registry.register(
                "decoded-value",
                "{'type': 'record', 'name': 'O', 'fields': [{'name': 'item', 'type': 'string'}]}",
                "");
        try (var producer = producer("none")) {
            send(producer, new ProducerRecord<>("decoded", withId(avroId, 2, 'x')));
            send(producer, new ProducerRecord<>("foreign", withId(avroId, 2, 'x')));
        }
        createTopic("items", "", "payload");

        assertThat(consume("decoded")).isEqualToIgnoringNewLines(json);
        assertThat(consume("foreign"))
                .as("an id that may be another registry's")
                .doesNotContain("item");
        call(
                200,
                "POST",
                "/connectors",
                "{'name': 'items', 'plugin': 'connector-copy', 'topics': ['foreign'], 'settings':"
                        + " {'output.topic': 'items', 'value.format': 'registry'}}");
        Await.until("the copy", () -> stored("items").equals(List.of(json)));
    }

    private static String consume(String topic) {
        var said = new StringWriter();
        var out = new PrintWriter(said, true);
        assertThat(
                        Main.run(
                                out,
                                out,
                                "consume",
                                topic,
                                "--format",
                                "value",
                                "--data",
                                folder.toString()))
                .as(said.toString())
                .isZero();
        return said.toString();
    }

    @Test
    void warnOnlyCounts() throws Exception {
        createTopic("tried", "reading", "warn");

        publish(200, "tried", BAD, "");

        assertThat(broker.administration().metrics())
                .containsPattern("mortise_schema_mismatches_tolerated_total\\S* 1");
    }

    @Test
    void plainJsonFollowsTheLatestVersion() throws Exception {
        createTopic("evolving", "evolving", "payload");
        assertThat(publish(400, "evolving", GOOD, "")).contains("no such subject");
        registry.register("evolving", READING, "'schemaType': 'JSON'");
        publish(400, "evolving", "{}", "");

        registry.register("evolving", "{'type': 'object'}", "'schemaType': 'JSON'");
        publish(200, "evolving", "{}", "");
        registry.call("DELETE /subjects/evolving/versions/2");
        publish(400, "evolving", "{}", "");
    }

    @Test
    void thePluginIsNotStoppedWhileATopicNeedsIt() {
        createTopic("needy", "reading", "id");

        assertThatThrownBy(() -> broker.plugins().stop("schema-registry"))
                .hasMessageContaining("topic '");
    }

    @Test
    void aTopicRefusesWritesWithoutThePlugin(@TempDir Path data) throws Exception {
        try (var bare = EmbeddedBroker.builder(data).plugins("storage-segment").start()) {
            call(
                    bare,
                    200,
                    "POST",
                    "/topics",
                    "{'name': 't', 'configs': {'value.schema.subject': 's'}}");

            assertThat(call(bare, 503, "POST", "/messages", "{'topic': 't', 'value': '1'}"))
                    .contains("schema-registry is not running");
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(String codec) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap(),
                        "compression.type",
                        codec,
                        "linger.ms",
                        60_000),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static void send(
            KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record)
            throws Exception {
        var sent = producer.send(record);
        producer.flush();
        sent.get();
    }

    private static byte[] withId(int id, int... value) {
        ByteBuffer bytes = ByteBuffer.allocate(5 + value.length).put((byte) 0).putInt(id);
        IntStream.of(value).forEach(it -> bytes.put((byte) it));
        return bytes.array();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String bootstrap() {
        return HOST + ":" + broker.port("kafka");
    }

    private static List<String> stored(String topic) {
        return KafkaRead.all(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap(),
                                "isolation.level",
                                "read_committed"),
                        topic)
                .stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private static String createTopic(String name, String subject, String check) {
        call(
                200,
                "POST",
                "/topics",
                "{'name': '%s', 'partitions': 1, 'configs': {'value.schema.subject': '%s', 'value.schema.check': '%s'}}"
                        .formatted(name, subject, check));
        return name;
    }

    private static String publish(int status, String topic, String value, String more) {
        return call(
                status,
                "POST",
                "/messages",
                "{'topic': '%s', 'valueBase64': '%s'%s}"
                        .formatted(topic, Base64.getEncoder().encodeToString(bytes(value)), more));
    }

    private static String call(int status, String method, String path, String body) {
        return call(broker, status, method, path, body);
    }

    private static String call(
            EmbeddedBroker to, int status, String method, String path, String body) {
        var request =
                new Administration.Request(
                        method, "/api/v1" + path, Map.of(), null, bytes(body.replace('\'', '"')));
        var response = to.administration().handle(request).toCompletableFuture().join();
        String text = new String(response.body(), UTF_8);
        assertThat(response.status()).as(text).isEqualTo(status);
        return text;
    }
}
