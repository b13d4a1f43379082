// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PayloadFormatIndicator;
import com.rabbitmq.client.AMQP;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.tests.rocketmq.RocketClients;
import io.nats.client.Nats;
import io.nats.client.Options;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import jakarta.jms.TextMessage;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedByte;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.UnsignedShort;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A client of each other protocol receives AMQP 1.0 messages and sends them back, as
 * docs/mapping.md describes.
 */
@Tag("system")
class MappingTest extends Amqp10Fixture {
    private static final Duration WAIT = Duration.ofMillis(WAIT_MILLIS);
    private static final UUID ID = new UUID(1, 2);

    /**
     * An application property, its text in other protocols, and its value after a round trip
     * through AMQP 0-9-1.
     */
    private record Typed(Object sent, @Nullable String text, Object returned) {
        String name() {
            return sent.getClass().getSimpleName();
        }
    }

    private static final List<Typed> PROPERTIES =
            List.of(
                    same(true),
                    same((byte) -1),
                    same((short) -2),
                    same(-3),
                    same(Long.MIN_VALUE),
                    same(1.5f),
                    same(0.1),
                    same("plain"),
                    new Typed(UnsignedByte.valueOf((byte) -1), "255", 255L),
                    new Typed(UnsignedShort.valueOf((short) -1), "65535", 65_535L),
                    new Typed(UnsignedInteger.MAX_VALUE, "4294967295", 4_294_967_295L),
                    text(UnsignedLong.valueOf(-1)),
                    text('c'),
                    text(Symbol.valueOf("symbol")),
                    text(ID),
                    new Typed(
                            Date.from(Instant.ofEpochMilli(61_500)),
                            "1970-01-01T00:01:01Z",
                            61_000L),
                    new Typed(new Binary(new byte[] {-1}), null, new Binary(new byte[] {-1})));

    private static Typed same(Object value) {
        return new Typed(value, value.toString(), value);
    }

    private static Typed text(Object value) {
        return new Typed(value, value.toString(), value.toString());
    }

    /**
     * Receives one message from the topic, and publishes its payload and headers to the topic's
     * name with "back" added.
     */
    private interface Echo {
        void run() throws Exception;
    }

    @Override
    EmbeddedBroker.Builder configure(EmbeddedBroker.Builder builder) {
        return builder.plugins(
                "protocol-amqp",
                "protocol-mqtt",
                "protocol-kafka",
                "protocol-rocketmq",
                "protocol-nats",
                "storage-segment");
    }

    private String address(String listener) {
        return "127.0.0.1:" + broker.port(listener);
    }

    private void createTopics(String topic) {
        for (String name : List.of(topic, topic + "back")) {
            broker.broker()
                    .topics()
                    .create(new TopicSpec(TenantId.DEFAULT, name, 1, Map.of(), false))
                    .toCompletableFuture()
                    .join();
        }
    }

    private void assertRoundTrips(
            String topic, Function<Typed, @Nullable Object> expected, Echo echo) throws Exception {
        WireClient client = closeLater(new WireClient(broker.port("amqp"))).open(new Open());
        client.attach(
                WireClient.sender(0, new Target().setAddress("/exchanges/amq.topic/" + topic)));
        client.attach(
                WireClient.receiver(
                        1,
                        new Source()
                                .setAddress(topic + "back")
                                .setCapabilities(Symbol.valueOf("topic"))));
        client.send(client.credit(1, 0, 100));
        byte[] content = "Grüße".getBytes(UTF_8);
        List<Object> plain =
                List.of(
                        new Data(content),
                        new AmqpValue<>("Grüße"),
                        new AmqpValue<>(new Binary(content)));
        List<Object> encoded =
                List.of(
                        new AmqpValue<>(Map.of("a", 1)),
                        new AmqpValue<>(7),
                        new AmqpSequence<>(List.of(1, "b")),
                        WireClient.encode(new Data(content), new Data(content)));
        for (Object body : Stream.concat(plain.stream(), encoded.stream()).toList()) {
            assertThat(
                            client.publish(
                                    0,
                                    new Properties().setContentType("text/x").setCorrelationId(ID),
                                    new ApplicationProperties(
                                            PROPERTIES.stream()
                                                    .collect(
                                                            Collectors.toMap(
                                                                    Typed::name, Typed::sent))),
                                    body))
                    .isInstanceOf(Accepted.class);
            echo.run();
            client.expect(Transfer.class);
            assertThat(client.section(Data.class).getValue())
                    .isEqualTo(plain.contains(body) ? content : WireClient.encode(body));
            assertThat(client.section(Properties.class))
                    .extracting(Properties::getContentType, Properties::getCorrelationId)
                    .containsExactly("text/x", ID);
            Map<String, Object> returned = client.section(ApplicationProperties.class).getValue();
            assertThat(PROPERTIES)
                    .allSatisfy(
                            it ->
                                    assertThat(returned.get(it.name()))
                                            .isEqualTo(expected.apply(it)));
        }
    }

    @Test
    void throughAmqp091() throws Exception {
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, "amq.topic", "rabbit");
        assertRoundTrips(
                "rabbit",
                Typed::returned,
                () -> {
                    var message = channel.basicGet(queue, true);
                    channel.basicPublish(
                            "amq.topic", "rabbitback", message.getProps(), message.getBody());
                });
    }

    private Mqtt5BlockingClient device(String filter) {
        var device =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        device.connect();
        closeLater((AutoCloseable) device::disconnect);
        device.subscribeWith().topicFilter(filter).send();
        return device;
    }

    @Test
    void throughMqtt() throws Exception {
        var device = device("devices");
        var inbox = closeLater(device.publishes(MqttGlobalPublishFilter.ALL));
        assertRoundTrips(
                "devices",
                Typed::text,
                () ->
                        device.publish(
                                inbox.receive()
                                        .extend()
                                        .topic("devicesback")
                                        .payloadFormatIndicator(null)
                                        .build()));
    }

    @Test
    void throughKafka() throws Exception {
        createTopics("kafka");
        Map<String, Object> settings =
                Map.of("bootstrap.servers", address("kafka"), "auto.offset.reset", "earliest");
        var consumer =
                closeLater(
                        new KafkaConsumer<>(
                                settings,
                                new ByteArrayDeserializer(),
                                new ByteArrayDeserializer()));
        var producer =
                closeLater(
                        new KafkaProducer<>(
                                settings, new ByteArraySerializer(), new ByteArraySerializer()));
        consumer.assign(List.of(new TopicPartition("kafka", 0)));
        assertRoundTrips(
                "kafka",
                Typed::text,
                () -> {
                    var record = consumer.poll(WAIT).iterator().next();
                    producer.send(
                                    new ProducerRecord<>(
                                            "kafkaback",
                                            0,
                                            record.key(),
                                            record.value(),
                                            record.headers()))
                            .get();
                });
    }

    @Test
    void throughRocketMq() throws Exception {
        createTopics("rocket");
        var clients = closeLater(new RocketClients(address("rocketmq"), null));
        var producer = clients.producer();
        var inbox = clients.read("echo", "rocket");
        assertRoundTrips(
                "rocket",
                Typed::text,
                () -> {
                    var message = inbox.next();
                    message.setTopic("rocketback");
                    producer.send(message, WAIT_MILLIS);
                });
    }

    @Test
    void throughNats() throws Exception {
        var nats =
                closeLater(
                        Nats.connect(
                                Options.builder()
                                        .server("nats://" + address("nats"))
                                        .connectionTimeout(WAIT)
                                        .build()));
        var subscription = nats.subscribe("nats");
        nats.flush(WAIT);
        assertRoundTrips(
                "nats",
                Typed::text,
                () -> {
                    var message = subscription.nextMessage(WAIT);
                    nats.publish("natsback", message.getHeaders(), message.getData());
                });
    }

    @Test
    void jmsAnswersAnMqttRequestWithText() throws Exception {
        JMSContext service = jms();
        JMSConsumer requests = service.createConsumer(service.createTopic("ask.*"));
        var device = device("answers/a.1");
        var inbox = closeLater(device.publishes(MqttGlobalPublishFilter.ALL));
        byte[] correlation = {-1, 0};
        device.publishWith()
                .topic("ask/time")
                .responseTopic("answers/a.1")
                .correlationData(correlation)
                .payloadFormatIndicator(Mqtt5PayloadFormatIndicator.UTF_8)
                .payload("when".getBytes(UTF_8))
                .send();
        var request = (TextMessage) requests.receive(WAIT_MILLIS);
        assertThat(request.getJMSDestination()).isEqualTo(service.createTopic("ask.time"));
        service.createProducer()
                .setJMSCorrelationID(request.getJMSCorrelationID())
                .send(request.getJMSReplyTo(), request.getText() + "?");
        var answer = inbox.receive();
        assertThat(answer.getPayloadAsBytes()).asString().isEqualTo("when?");
        assertThat(answer.getCorrelationData()).contains(ByteBuffer.wrap(correlation));
        assertThat(answer.getPayloadFormatIndicator()).contains(Mqtt5PayloadFormatIndicator.UTF_8);
    }

    @Test
    void amqp091AnswersAJmsRequest() throws Exception {
        JMSContext context = jms();
        Queue replies = context.createTemporaryQueue();
        TextMessage request = context.createTextMessage("ping");
        context.createProducer()
                .setJMSReplyTo(replies)
                .setJMSType("order")
                .send(context.createQueue("service"), request);
        var received = channel.basicGet("service", true).getProps();
        channel.basicPublish(
                "",
                received.getReplyTo(),
                new AMQP.BasicProperties.Builder()
                        .correlationId(received.getMessageId())
                        .type(received.getType())
                        .contentType("text/plain")
                        .build(),
                "pong".getBytes(UTF_8));
        var reply =
                (TextMessage)
                        context.createConsumer(
                                        replies,
                                        "JMSCorrelationID = '" + request.getJMSMessageID() + "'")
                                .receive(WAIT_MILLIS);
        assertThat(reply.getText()).isEqualTo("pong");
        assertThat(reply.getJMSType()).isEqualTo("order");
    }

    @Test
    void aHistoryAndARefusedLetterKeepTheBodyType() throws Exception {
        JMSContext context = jms();
        Queue copies = declare("copies", Map.of());
        channel.exchangeDeclare("history", "x-recent-history");
        send(context, context.createTopic("/exchanges/history"), "remembered");
        channel.queueBind("copies", "history", "");
        Queue full =
                declare(
                        "full",
                        Map.of(
                                "x-max-length",
                                1,
                                "x-overflow",
                                "reject-publish-dlx",
                                "x-dead-letter-exchange",
                                "history"));
        assertThatThrownBy(() -> send(context, full, "kept", "refused"))
                .hasMessageContaining("is full");
        JMSConsumer consumer = context.createConsumer(copies, "JMSDeliveryMode = 'PERSISTENT'");
        assertThat(Stream.generate(() -> consumer.receiveBody(String.class, WAIT_MILLIS)).limit(2))
                .containsExactly("remembered", "refused");
    }
}
