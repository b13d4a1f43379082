// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.amqp.AmqpException.AmqpEntityDoesNotExistException;
import com.rabbitmq.client.amqp.AmqpException.AmqpSecurityException;
import com.rabbitmq.client.amqp.Connection;
import com.rabbitmq.client.amqp.ConnectionBuilder;
import com.rabbitmq.client.amqp.Consumer;
import com.rabbitmq.client.amqp.ConsumerBuilder;
import com.rabbitmq.client.amqp.ConsumerBuilder.StreamOffsetSpecification;
import com.rabbitmq.client.amqp.ConsumerBuilder.StreamOptions;
import com.rabbitmq.client.amqp.Environment;
import com.rabbitmq.client.amqp.Management;
import com.rabbitmq.client.amqp.Management.QueueInfo;
import com.rabbitmq.client.amqp.Management.QueueType;
import com.rabbitmq.client.amqp.Message;
import com.rabbitmq.client.amqp.Publisher;
import com.rabbitmq.client.amqp.Publisher.Status;
import com.rabbitmq.client.amqp.Requester;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The cases of {@link ClientLibrariesTest} for RabbitMQ's Java client for AMQP 1.0. */
interface RabbitClientCases {
    Environment environment();

    @ParameterizedTest
    @MethodSource("endpoints")
    default void rabbitClientManagesQueues(ClientEndpoint endpoint) throws Exception {
        try (Connection connection = connect(endpoint)) {
            Management management = connection.management();
            String name = endpoint.name("a queue/with+signs?é");
            var wanted =
                    management
                            .queue(name)
                            .type(QueueType.QUORUM)
                            .maxLength(9)
                            .messageTtl(Duration.ofHours(1));
            wanted.declare();
            publish(connection, name, "a", "b");

            QueueInfo info = wanted.declare();
            assertThat(info)
                    .extracting(
                            QueueInfo::name,
                            QueueInfo::type,
                            QueueInfo::durable,
                            QueueInfo::exclusive,
                            QueueInfo::messageCount,
                            QueueInfo::consumerCount)
                    .containsExactly(name, QueueType.QUORUM, true, false, 2L, 0);
            assertThat(info.arguments()).containsEntry("x-max-length", 9L);
            assertThat(info.members()).containsExactly(info.leader());
            assertThatThrownBy(() -> wanted.maxLength(8).declare()).hasMessageContaining("409");
            assertThat(management.queuePurge(name).messageCount()).isEqualTo(2);
            assertThat(management.queueInfo(name).messageCount()).isZero();
            management.queueDelete(name);
            assertThatThrownBy(() -> management.queueInfo(name))
                    .isInstanceOf(AmqpEntityDoesNotExistException.class);
            assertThat(management.queue().exclusive(true).autoDelete(true).declare())
                    .extracting(QueueInfo::exclusive, QueueInfo::autoDelete)
                    .containsOnly(true);
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    default void rabbitClientManagesExchangesAndBindings(ClientEndpoint endpoint) throws Exception {
        try (Connection connection = connect(endpoint)) {
            Management management = connection.management();
            String outer = endpoint.name("outer exchange");
            String inner = endpoint.name("inner/exchange");
            String key = "a b;c=d&e+f";
            String queue = management.queue().exclusive(true).declare().name();
            management.exchange(outer).type("direct").declare();
            management.exchange(inner).type("headers").declare();
            management.binding().sourceExchange(outer).destinationExchange(inner).key(key).bind();
            for (String colour : List.of("red", "blue")) {
                management
                        .binding()
                        .sourceExchange(inner)
                        .destinationQueue(queue)
                        .key(key)
                        .argument("colour", colour)
                        .bind();
            }
            Publisher publisher = connection.publisherBuilder().exchange(outer).key(key).build();
            Function<String, Status> route =
                    colour ->
                            outcome(
                                    publisher,
                                    publisher.message(new byte[1]).property("colour", colour));

            assertThat(route.apply("red")).isEqualTo(Status.ACCEPTED);
            management
                    .unbind()
                    .sourceExchange(inner)
                    .destinationQueue(queue)
                    .key(key)
                    .argument("colour", "red")
                    .unbind();
            assertThat(route.apply("red")).isEqualTo(Status.RELEASED);
            assertThat(route.apply("blue")).isEqualTo(Status.ACCEPTED);
            management.unbind().sourceExchange(outer).destinationExchange(inner).key(key).unbind();
            assertThat(route.apply("blue")).isEqualTo(Status.RELEASED);
            assertThatThrownBy(() -> management.exchange(inner).type("fanout").declare())
                    .hasMessageContaining("409");
            management.exchangeDelete(inner);
            assertThatThrownBy(() -> connection.publisherBuilder().exchange(inner).build())
                    .isInstanceOf(AmqpEntityDoesNotExistException.class);
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    default void rabbitClientRecognisesRefusals(ClientEndpoint endpoint) throws Exception {
        try (Connection connection = connect(endpoint)) {
            Management management = connection.management();
            assertThatThrownBy(() -> consume(connection.consumerBuilder().queue("missing")))
                    .isInstanceOf(AmqpEntityDoesNotExistException.class);
            assertThatThrownBy(() -> consume(connection.consumerBuilder().queue("forbidden")))
                    .isInstanceOf(AmqpSecurityException.class);
            assertThatThrownBy(() -> management.queue("forbidden").declare())
                    .isInstanceOf(AmqpSecurityException.class);
            assertThatThrownBy(() -> builder(endpoint).password("wrong").build())
                    .isInstanceOf(AmqpSecurityException.class);
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    default void rabbitClientRequeuesAndDiscards(ClientEndpoint endpoint) throws Exception {
        try (Connection connection = connect(endpoint)) {
            Management management = connection.management();
            String dead = management.queue(endpoint.name("dead")).declare().name();
            String work =
                    management
                            .queue(endpoint.name("work"))
                            .deadLetterExchange("")
                            .deadLetterRoutingKey(dead)
                            .maxLength(1)
                            .overflowStrategy("reject-publish")
                            .declare()
                            .name();
            publish(connection, work, "job");
            Publisher anonymous = connection.publisherBuilder().build();
            assertThat(
                            outcome(
                                    anonymous,
                                    anonymous
                                            .message(new byte[1])
                                            .toAddress()
                                            .queue(work)
                                            .message()))
                    .isEqualTo(Status.REJECTED);
            BlockingQueue<Consumer.Context> deliveries = new LinkedBlockingQueue<>();
            connection
                    .consumerBuilder()
                    .queue(work)
                    .messageHandler((context, _) -> deliveries.add(context))
                    .build();

            deliveries.take().requeue();
            deliveries.take().discard();

            Message letter = consume(connection.consumerBuilder().queue(dead)).take();
            assertThat(text(letter)).isEqualTo("job");
            assertThat(letter.annotation("x-first-death-reason")).isEqualTo("rejected");
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    default void rabbitClientAnnotatesAndDelaysWhatItReturns(ClientEndpoint endpoint)
            throws Exception {
        try (Connection connection = connect(endpoint)) {
            Management management = connection.management();
            String dead = management.queue(endpoint.name("annotated-dead")).declare().name();
            String work =
                    management
                            .queue(endpoint.name("annotated"))
                            .deadLetterExchange("")
                            .deadLetterRoutingKey(dead)
                            .declare()
                            .name();
            Publisher publisher = connection.publisherBuilder().queue(work).build();
            outcome(
                    publisher,
                    publisher
                            .message(new byte[1])
                            .annotation("x-opt-step", "sent")
                            .annotation("x-opt-kept", 1));
            BlockingQueue<Map.Entry<Consumer.Context, Message>> inbox = new LinkedBlockingQueue<>();
            connection
                    .consumerBuilder()
                    .queue(work)
                    .messageHandler((context, message) -> inbox.add(Map.entry(context, message)))
                    .build();

            inbox.take().getKey().requeue(Map.of("x-opt-step", "requeued", "x-opt-tries", 1));
            var second = inbox.take();
            assertThat(second.getValue().annotation("x-opt-step")).isEqualTo("requeued");
            second.getKey().delayedRetry(Duration.ofMillis(100));
            var third = inbox.take();
            third.getKey().discard(Map.of("x-opt-step", "discarded"));

            Message letter = consume(connection.consumerBuilder().queue(dead)).take();
            assertThat(Stream.of("x-opt-step", "x-opt-tries", "x-opt-kept").map(letter::annotation))
                    .containsExactly("discarded", 1, 1);
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    default void rabbitClientPausesAndResumes(ClientEndpoint endpoint) throws Exception {
        try (Connection connection = connect(endpoint)) {
            Management management = connection.management();
            String queue = management.queue(endpoint.name("paused")).declare().name();
            BlockingQueue<Message> inbox = new LinkedBlockingQueue<>();
            Consumer consumer =
                    connection
                            .consumerBuilder()
                            .queue(queue)
                            .initialCredits(4)
                            .messageHandler(into(inbox))
                            .build();
            String[] texts =
                    IntStream.range(0, 30).mapToObj(Integer::toString).toArray(String[]::new);

            consumer.pause();
            publish(connection, queue, texts);
            assertThat(management.queueInfo(queue))
                    .extracting(QueueInfo::messageCount, QueueInfo::consumerCount)
                    .containsExactly(30L, 1);
            assertThat(inbox).isEmpty();
            consumer.unpause();

            for (String text : texts) {
                assertThat(text(inbox.take())).isEqualTo(text);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    default void rabbitClientReadsStreams(ClientEndpoint endpoint) throws Exception {
        try (Connection connection = connect(endpoint)) {
            Management management = connection.management();
            String stream =
                    management.queue(endpoint.name("stream")).stream()
                            .maxAge(Duration.ofDays(1))
                            .queue()
                            .declare()
                            .name();
            Publisher publisher = connection.publisherBuilder().queue(stream).build();
            for (String colour : List.of("red", "green", "blue")) {
                assertThat(
                                outcome(
                                        publisher,
                                        publisher
                                                .message(colour.getBytes(UTF_8))
                                                .annotation("x-stream-filter-value", colour)))
                        .isEqualTo(Status.ACCEPTED);
            }
            Supplier<StreamOptions> from =
                    () -> connection.consumerBuilder().queue(stream).stream();

            assertThat(management.queueInfo(stream).type()).isEqualTo(QueueType.STREAM);
            assertThat(first(from.get().offset(StreamOffsetSpecification.FIRST))).isEqualTo("red");
            assertThat(first(from.get().offset(1))).isEqualTo("green");
            assertThat(first(from.get().offset(Instant.ofEpochSecond(1)))).isEqualTo("red");
            assertThat(first(from.get().offset("1h"))).isEqualTo("red");
            assertThat(first(from.get().offset(0).filterValues("blue"))).isEqualTo("blue");
            BlockingQueue<Message> later =
                    consume(from.get().offset(StreamOffsetSpecification.NEXT).builder());
            publish(connection, stream, "new");
            assertThat(later.take().annotation("x-stream-offset")).isEqualTo(3L);
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    default void rabbitClientAnswersRequests(ClientEndpoint endpoint) throws Exception {
        try (Connection connection = connect(endpoint)) {
            Management management = connection.management();
            String queue = management.queue(endpoint.name("requests")).declare().name();
            try (var _ =
                            connection
                                    .responderBuilder()
                                    .requestQueue(queue)
                                    .handler(
                                            (context, request) ->
                                                    context.message(
                                                            ("re: " + text(request))
                                                                    .getBytes(UTF_8)))
                                    .build();
                    Requester requester =
                            connection
                                    .requesterBuilder()
                                    .requestAddress()
                                    .queue(queue)
                                    .requester()
                                    .build()) {
                var one = requester.publish(requester.message("one".getBytes(UTF_8)));
                var two = requester.publish(requester.message("two".getBytes(UTF_8)));

                assertThat(text(one.get())).isEqualTo("re: one");
                assertThat(text(two.get())).isEqualTo("re: two");
            }
        }
    }

    private ConnectionBuilder builder(ClientEndpoint endpoint) {
        ConnectionBuilder builder =
                environment()
                        .connectionBuilder()
                        .host(ClientEndpoint.HOST)
                        .port(endpoint.port())
                        .username(ClientEndpoint.USER)
                        .password(ClientEndpoint.PASSWORD);
        return endpoint.tls() == null
                ? builder
                : builder.tls().sslContext(endpoint.tls()).connection();
    }

    private Connection connect(ClientEndpoint endpoint) {
        return builder(endpoint).build();
    }

    private static Status outcome(Publisher publisher, Message message) {
        var status = new CompletableFuture<Status>();
        publisher.publish(message, context -> status.complete(context.status()));
        return status.orTimeout(Amqp10Fixture.WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    }

    private static void publish(Connection connection, String queue, String... texts) {
        try (Publisher publisher = connection.publisherBuilder().queue(queue).build()) {
            for (String text : texts) {
                assertThat(outcome(publisher, publisher.message(text.getBytes(UTF_8))))
                        .isEqualTo(Status.ACCEPTED);
            }
        }
    }

    private static Consumer.MessageHandler into(BlockingQueue<Message> inbox) {
        return (context, message) -> {
            context.accept();
            inbox.add(message);
        };
    }

    private static BlockingQueue<Message> consume(ConsumerBuilder builder) {
        BlockingQueue<Message> inbox = new LinkedBlockingQueue<>();
        builder.messageHandler(into(inbox)).build();
        return inbox;
    }

    private static String first(StreamOptions options) throws InterruptedException {
        return text(consume(options.builder()).take());
    }

    private static String text(Message message) {
        return new String(message.body(), UTF_8);
    }
}
