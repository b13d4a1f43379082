// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.AMQP.BasicProperties;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;

import jakarta.jms.BytesMessage;
import jakarta.jms.Destination;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A requester of each protocol asks a responder of each. Both are written as their client's
 * tutorial does, and the responder returns the body and the correlation id.
 */
@Tag("system")
class RequestReplyTest extends Amqp10Fixture {
    private static final Duration WAIT = Duration.ofMillis(WAIT_MILLIS);
    private static final byte[] BODY = "tea".getBytes(UTF_8);
    private static final String ID = "request-7";
    private static final String NATS_ID = "correlation-id";

    enum Client {
        JMS,
        JMS_TEMPORARY_TOPIC,
        AMQP,
        AMQP_NAMED_QUEUE,
        AMQP_DIRECT_REPLY,
        MQTT,
        NATS
    }

    private record Reply(String body, String correlationId) {
        Reply(byte[] body, String correlationId) {
            this(new String(body, UTF_8), correlationId);
        }
    }

    @Override
    EmbeddedBroker.Builder configure(EmbeddedBroker.Builder builder) {
        return builder.plugins(
                "protocol-amqp", "protocol-mqtt", "protocol-nats", "storage-segment");
    }

    Stream<Arguments> pairs() {
        List<Client> responders = List.of(Client.JMS, Client.AMQP, Client.MQTT, Client.NATS);
        return Stream.of(Client.values())
                .flatMap(
                        requester ->
                                responders.stream()
                                        .filter(
                                                it ->
                                                        requester != Client.JMS_TEMPORARY_TOPIC
                                                                || it != Client.AMQP)
                                        .map(it -> Arguments.of(requester, it)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void theReplyArrivesAndLeavesNoTopic(Client requester, Client responder) throws Exception {
        String key = "price." + requester + "-" + responder;
        respond(responder, key);

        Reply reply = request(requester, key).get(WAIT_MILLIS, TimeUnit.MILLISECONDS);

        assertThat(reply).isEqualTo(new Reply(BODY, ID));
        assertThat(broker.broker().topics().all(TenantId.DEFAULT))
                .map(it -> it.name())
                .filteredOn(it -> !it.startsWith("__"))
                .isSubsetOf("price", "replies", "_INBOX", "amq.default", "amq.transient");
    }

    @Test
    void onlyTheReplyIsRedirectedAndItKeepsABinaryCorrelationId() throws Exception {
        respond(Client.AMQP, "price.binary");
        byte[] id = {(byte) 0xFF, 0};
        Mqtt5AsyncClient mqtt = mqtt();
        var reply = new CompletableFuture<ByteBuffer>();
        mqtt.publishes(
                MqttGlobalPublishFilter.ALL,
                it -> reply.complete(it.getCorrelationData().orElseThrow()));
        mqtt.subscribeWith().topicFilter("replies").send().join();
        mqtt.publishWith()
                .topic("price/binary")
                .responseTopic("replies")
                .correlationData(id)
                .send()
                .join();
        assertThat(reply.get(WAIT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(ByteBuffer.wrap(id));

        var returned = new CompletableFuture<Integer>();
        channel.addReturnListener(it -> returned.complete(it.getReplyCode()));
        channel.basicPublish("", "replies", true, null, BODY);

        assertThat(returned.get(WAIT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(312);
    }

    @Test
    void aRequestWithoutAnIdGetsItsReplyAndNoStrayMessage() throws Exception {
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, "amq.topic", "price.plain");
        var received = new CompletableFuture<BasicProperties>();
        channel.basicConsume(
                queue, true, (_, it) -> received.complete(it.getProperties()), _ -> {});
        var returned = new CompletableFuture<Integer>();
        channel.addReturnListener(it -> returned.complete(it.getReplyCode()));
        var reply = nats().requestWithTimeout("price.plain", BODY, WAIT);
        BasicProperties request = received.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);

        channel.basicPublish("", request.getReplyTo(), true, null, "stray".getBytes(UTF_8));
        channel.basicPublish(
                "",
                request.getReplyTo(),
                new BasicProperties.Builder().correlationId(request.getCorrelationId()).build(),
                BODY);

        assertThat(reply.get().getData()).isEqualTo(BODY);
        assertThat(reply.get().hasHeaders()).isFalse();
        assertThat(returned.get(WAIT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(312);
    }

    private Mqtt5AsyncClient mqtt() {
        var client =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildAsync();
        client.connect().join();
        closeLater(() -> client.disconnect().join());
        return client;
    }

    private Connection nats() throws Exception {
        return closeLater(
                Nats.connect(
                        Options.builder()
                                .server("nats://127.0.0.1:" + broker.port("nats"))
                                .connectionTimeout(WAIT)
                                .build()));
    }

    private static Reply replyOf(Message message) {
        try {
            return new Reply(message.getBody(byte[].class), message.getJMSCorrelationID());
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    private void respond(Client client, String key) throws Exception {
        switch (client) {
            case JMS, JMS_TEMPORARY_TOPIC -> {
                JMSContext context = jms();
                context.createConsumer(context.createTopic(key))
                        .setMessageListener(
                                request -> {
                                    try {
                                        context.createProducer()
                                                .setJMSCorrelationID(request.getJMSCorrelationID())
                                                .send(
                                                        request.getJMSReplyTo(),
                                                        ((BytesMessage) request)
                                                                .getBody(byte[].class));
                                    } catch (JMSException e) {
                                        throw new IllegalStateException(e);
                                    }
                                });
            }
            case AMQP, AMQP_NAMED_QUEUE, AMQP_DIRECT_REPLY -> {
                String queue = channel.queueDeclare().getQueue();
                channel.queueBind(queue, "amq.topic", key);
                channel.basicConsume(
                        queue,
                        true,
                        (_, request) ->
                                channel.basicPublish(
                                        "",
                                        request.getProperties().getReplyTo(),
                                        new BasicProperties.Builder()
                                                .correlationId(
                                                        request.getProperties().getCorrelationId())
                                                .build(),
                                        request.getBody()),
                        _ -> {});
            }
            case MQTT -> {
                Mqtt5AsyncClient mqtt = mqtt();
                mqtt.publishes(
                        MqttGlobalPublishFilter.ALL,
                        request -> {
                            var _ =
                                    mqtt.publishWith()
                                            .topic(request.getResponseTopic().orElseThrow())
                                            .correlationData(
                                                    request.getCorrelationData().orElseThrow())
                                            .payload(request.getPayloadAsBytes())
                                            .send();
                        });
                mqtt.subscribeWith().topicFilter(key.replace('.', '/')).send().join();
            }
            case NATS -> {
                Connection nats = nats();
                nats.createDispatcher(
                                request ->
                                        nats.publish(
                                                request.getReplyTo(),
                                                new Headers()
                                                        .add(
                                                                NATS_ID,
                                                                request.getHeaders()
                                                                        .getFirst(NATS_ID)),
                                                request.getData()))
                        .subscribe(key);
                nats.flush(WAIT);
            }
        }
    }

    private CompletableFuture<Reply> request(Client client, String key) throws Exception {
        var reply = new CompletableFuture<Reply>();
        switch (client) {
            case JMS, JMS_TEMPORARY_TOPIC -> {
                JMSContext context = jms();
                Destination replies =
                        client == Client.JMS
                                ? context.createTemporaryQueue()
                                : context.createTemporaryTopic();
                var consumer = context.createConsumer(replies);
                context.createProducer()
                        .setJMSReplyTo(replies)
                        .setJMSCorrelationID(ID)
                        .send(context.createTopic(key), BODY);
                reply.complete(replyOf(requireNonNull(consumer.receive(WAIT_MILLIS), "the reply")));
            }
            case AMQP, AMQP_NAMED_QUEUE, AMQP_DIRECT_REPLY -> {
                String queue =
                        client == Client.AMQP_DIRECT_REPLY
                                ? "amq.rabbitmq.reply-to"
                                : channel.queueDeclare(
                                                client == Client.AMQP ? "" : "my replies/1",
                                                false,
                                                true,
                                                true,
                                                null)
                                        .getQueue();
                channel.basicConsume(
                        queue,
                        true,
                        (_, it) ->
                                reply.complete(
                                        new Reply(
                                                it.getBody(),
                                                it.getProperties().getCorrelationId())),
                        _ -> {});
                channel.basicPublish(
                        "amq.topic",
                        key,
                        new BasicProperties.Builder().replyTo(queue).correlationId(ID).build(),
                        BODY);
            }
            case MQTT -> {
                Mqtt5AsyncClient mqtt = mqtt();
                mqtt.publishes(
                        MqttGlobalPublishFilter.ALL,
                        it ->
                                reply.complete(
                                        new Reply(
                                                it.getPayloadAsBytes(),
                                                UTF_8.decode(it.getCorrelationData().orElseThrow())
                                                        .toString())));
                mqtt.subscribeWith().topicFilter("replies/" + key).send().join();
                mqtt.publishWith()
                        .topic(key.replace('.', '/'))
                        .responseTopic("replies/" + key)
                        .correlationData(ID.getBytes(UTF_8))
                        .payload(BODY)
                        .send()
                        .join();
            }
            case NATS -> {
                var answer =
                        requireNonNull(
                                nats().request(key, new Headers().add(NATS_ID, ID), BODY, WAIT),
                                "the reply");
                reply.complete(new Reply(answer.getData(), answer.getHeaders().getFirst(NATS_ID)));
            }
        }
        return reply;
    }
}
