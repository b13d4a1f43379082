// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.GetResponse;

import io.mortise.connector.testing.RabbitServer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Sends the same random operations to Mortise and to RabbitMQ, and compares all results in order.
 */
@Tag("system")
class RabbitDifferentialTest {
    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 150 : 4;
    private static final int STEPS = 120;
    private static final List<String> KEYS = List.of("a.x", "a.y", "b.x", "b.y.z");
    private static final List<String> PATTERNS =
            List.of("a.x", "b.x", "a.*", "b.#", "#.x", "*.y.#");

    @Test
    void consumersGetWhatRabbitMqGivesThem(@TempDir Path data) throws Exception {
        try (var rabbit = new RabbitServer();
                var mortise = AmqpBroker.start(data)) {
            ConnectionFactory toRabbit = mortise.factory();
            toRabbit.setPort(rabbit.port());
            for (int seed = 0; seed < SEEDS; seed++) {
                List<String> expected = run(toRabbit, seed);
                assertThat(expected).anyMatch(it -> it.startsWith("got"));
                assertThat(run(mortise.factory(), seed))
                        .as("seed %s", seed)
                        .containsExactlyElementsOf(expected);
            }
        }
    }

    private static List<String> run(ConnectionFactory factory, int seed) throws Exception {
        try (Connection connection = factory.newConnection()) {
            return new Scenario(connection.createChannel(), seed).run();
        }
    }

    private static final class Scenario {
        private record Binding(String queue, String exchange, String key) {}

        private record Unsettled(String queue, long tag) {}

        private final Channel channel;
        private final Random random;
        private final String prefix;
        private final List<String> exchanges = new ArrayList<>(List.of("amq.topic", "amq.direct"));
        private final List<String> queues = new ArrayList<>();
        private final List<Binding> bindings = new ArrayList<>();
        private final List<Unsettled> unsettled = new ArrayList<>();
        private final List<String> results = Collections.synchronizedList(new ArrayList<>());

        /** A reject-publish limit is exact only for a publisher that waits for each confirm. */
        private final boolean confirmsEach;

        private int published;

        Scenario(Channel channel, int seed) {
            this.channel = channel;
            this.random = new Random(seed);
            this.prefix = "s" + seed;
            this.confirmsEach = seed % 2 == 0;
        }

        List<String> run() throws Exception {
            declare();
            for (int i = 0; i < STEPS; i++) {
                switch (random.nextInt(20)) {
                    case 0, 1 -> bind();
                    case 2 -> unbind();
                    case 3, 4, 5 -> get(any(queues));
                    case 6, 7, 8 -> consume(any(queues), random.nextInt(1, 8));
                    case 9, 10, 11, 12 -> settle();
                    case 13 ->
                            results.add(
                                    "purged " + channel.queuePurge(any(queues)).getMessageCount());
                    default -> publish();
                }
            }
            for (String queue : queues) {
                consume(queue, 10_000);
                consume(queue + ".dead", 10_000);
            }
            return results;
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private void declare() throws IOException {
            channel.confirmSelect();
            channel.addConfirmListener(
                    (_, _) -> {}, (number, _) -> results.add("refused " + number));
            channel.addReturnListener(
                    it -> results.add("returned " + new String(it.getBody(), UTF_8)));
            for (String type : List.of("topic", "direct", "fanout")) {
                exchanges.add(prefix + type);
                channel.exchangeDeclare(prefix + type, type, random.nextBoolean());
            }
            channel.exchangeBind(prefix + "fanout", prefix + "topic", "key.b.x");
            declare(Map.of());
            declare(Map.of("x-max-priority", 2));
            declare(Map.of("x-max-length", 6));
            declare(Map.of("x-max-priority", 2, "x-max-length", 4));
            declare(
                    confirmsEach
                            ? Map.of("x-max-length", 3, "x-overflow", "reject-publish")
                            : Map.of());
            for (int i = 0; i < 20; i++) {
                bind();
            }
        }

        private void declare(Map<String, Object> arguments) throws IOException {
            String queue = prefix + "q" + queues.size();
            Map<String, Object> all = new HashMap<>(arguments);
            all.put("x-dead-letter-exchange", "");
            all.put("x-dead-letter-routing-key", queue + ".dead");
            channel.queueDeclare(queue, false, true, false, all);
            channel.queueDeclare(queue + ".dead", false, true, false, Map.of());
            queues.add(queue);
        }

        private void bind() throws IOException {
            var binding = new Binding(any(queues), any(exchanges), "key." + any(PATTERNS));
            channel.queueBind(binding.queue, binding.exchange, binding.key);
            bindings.add(binding);
        }

        private void unbind() throws IOException {
            Binding binding = any(bindings);
            channel.queueUnbind(binding.queue, binding.exchange, binding.key);
        }

        private void publish() throws Exception {
            for (int i = random.nextInt(12); i >= 0; i--) {
                boolean toQueue = random.nextInt(6) == 0;
                publish(toQueue ? "" : any(exchanges), toQueue ? any(queues) : "key." + any(KEYS));
                if (confirmsEach || i == 0) {
                    awaitConfirms();
                }
            }
        }

        private void publish(String exchange, String key) throws IOException {
            channel.basicPublish(
                    exchange,
                    key,
                    true,
                    new AMQP.BasicProperties.Builder().priority(random.nextInt(4)).build(),
                    Integer.toString(published++).getBytes(UTF_8));
        }

        /** The client can report a nack at the next call, so the listener records them instead. */
        private void awaitConfirms() throws Exception {
            var _ = channel.waitForConfirms(30_000);
        }

        private void get(String queue) throws IOException {
            GetResponse response = channel.basicGet(queue, false);
            if (response == null) {
                results.add("empty " + queue);
            } else {
                received(queue, response.getEnvelope(), response.getBody());
            }
        }

        private void consume(String queue, int prefetch) throws Exception {
            long ready = channel.messageCount(queue);
            results.add("ready " + queue + " " + ready);
            var deliveries = new LinkedBlockingQueue<Delivery>();
            channel.basicQos(prefetch);
            String tag = channel.basicConsume(queue, false, (_, it) -> deliveries.add(it), _ -> {});
            for (long i = Math.min(ready, prefetch); i > 0; i--) {
                Delivery delivery = deliveries.poll(30, TimeUnit.SECONDS);
                assertThat(delivery).as("a delivery from %s", queue).isNotNull();
                received(queue, delivery.getEnvelope(), delivery.getBody());
            }
            channel.basicCancel(tag);
        }

        private void received(String queue, Envelope envelope, byte[] body) {
            results.add("got " + new String(body, UTF_8) + " from " + queue + " " + envelope);
            unsettled.add(new Unsettled(queue, envelope.getDeliveryTag()));
        }

        private void settle() throws Exception {
            for (int i = 0; i < 3 && !unsettled.isEmpty(); i++) {
                Unsettled message = unsettled.remove(random.nextInt(unsettled.size()));
                if (random.nextInt(3) == 0) {
                    channel.basicAck(message.tag, false);
                } else {
                    channel.basicReject(message.tag, random.nextBoolean());
                }
                // The count waits for the settlement in Mortise; only a later confirm does in
                // RabbitMQ.
                channel.messageCount(message.queue);
                publish("", message.queue);
                awaitConfirms();
                results.add("ready " + message.queue + " " + channel.messageCount(message.queue));
            }
        }
    }
}
