// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq;

import static io.mortise.tests.rocketmq.RocketClients.message;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.spi.testing.ShiftedClock;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Readers by offset wait at a Kafka producer's open transaction: docs/mapping.md. */
class AbandonedTransactionTest {
    private static final String ID = "abandoned";
    private static final int TIMEOUT_MILLIS = 600_000;

    private final ShiftedClock clock = new ShiftedClock();

    @Test
    void holdsBackPullsAndStreamsUntilItsTimeOut(@TempDir Path data) throws Exception {
        try (var broker =
                        PassiveEntry.start(
                                RocketBroker.builder(data, "", "protocol-kafka", "protocol-amqp")
                                        .clock(clock));
                var clients = new RocketClients(RocketBroker.address(broker))) {
            String kafka = "127.0.0.1:" + broker.port("kafka");
            var amqp = new ConnectionFactory();
            amqp.setHost("127.0.0.1");
            amqp.setPort(broker.port("amqp"));
            try (var connection = amqp.newConnection();
                    var producer = producer(kafka);
                    var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", kafka))) {
                DefaultMQProducer sender = clients.producer();
                MessageQueue queue = sender.send(message("orders", "before")).getMessageQueue();
                RocketClients.Inbox pulled = clients.read("readers", "orders");
                assertThat(pulled.texts(1)).containsExactly("before");
                Channel channel = connection.createChannel();
                CompletableFuture<String> streamed = firstOfStream(channel, "log");

                producer.initTransactions();
                producer.partitionsFor("orders");
                producer.partitionsFor("amq.queue.log");
                producer.beginTransaction();
                var writes =
                        List.of(
                                producer.send(
                                        new ProducerRecord<>(
                                                "orders", queue.getQueueId(), "k", "open")),
                                producer.send(new ProducerRecord<>("amq.queue.log", "open")));
                producer.flush();
                for (var each : writes) {
                    each.get();
                }
                sender.send(message("orders", "behind"), queue);
                channel.basicPublish("", "log", null, "behind".getBytes(UTF_8));
                assertThat(streamed).failsWithin(Duration.ofSeconds(1));
                assertThat(pulled.messages).isEmpty();
                clock.shiftMillis(TIMEOUT_MILLIS);

                assertThat(pulled.texts(1)).containsExactly("behind");
                assertThat(admin.describeTransactions(List.of(ID)).description(ID).get().state())
                        .isIn(TransactionState.PREPARE_ABORT, TransactionState.COMPLETE_ABORT);
                assertThat(streamed.get(60, TimeUnit.SECONDS)).isEqualTo("behind");
            }
        }
    }

    private static KafkaProducer<String, String> producer(String address) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        address,
                        "transactional.id",
                        ID,
                        "transaction.timeout.ms",
                        TIMEOUT_MILLIS,
                        // both records in one request, at the flush
                        "linger.ms",
                        10_000);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private static CompletableFuture<String> firstOfStream(Channel channel, String name)
            throws Exception {
        var first = new CompletableFuture<String>();
        channel.queueDeclare(name, true, false, false, Map.of("x-queue-type", "stream"));
        channel.basicQos(10);
        channel.basicConsume(
                name,
                false,
                Map.of("x-stream-offset", "first"),
                (_, it) -> first.complete(new String(it.getBody(), UTF_8)),
                _ -> {});
        return first;
    }
}
