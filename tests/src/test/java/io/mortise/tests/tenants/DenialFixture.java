// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads queues and topics as a given user, for the tests of denials. */
abstract class DenialFixture extends TenantFixture {
    /** Gets the messages of a queue until none is left for the channel's user. */
    static List<String> drain(Channel channel, String queue) throws IOException {
        List<String> texts = new ArrayList<>();
        for (GetResponse it; (it = channel.basicGet(queue, true)) != null; ) {
            texts.add(new String(it.getBody(), UTF_8));
        }
        return texts;
    }

    String preview(Account account, String queue) {
        return get(account, "/queues/" + queue + "/messages");
    }

    String get(Account account, String path) {
        try {
            return call(account, 200, "GET", path, "");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    String fetchFirst(Account account, String topic) {
        Map<String, Object> settings = account.kafka(broker, "PLAIN");
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", 10);
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(topic, it.partition()))
                            .toList());
            return consumer.poll(Duration.ofSeconds(60)).iterator().next().value();
        }
    }

    /** Returns the arguments of a queue whose messages become dead letters at once. */
    static Map<String, Object> relayTo(String exchange, String key) {
        return Map.of(
                "x-message-ttl", 0,
                "x-dead-letter-exchange", exchange,
                "x-dead-letter-routing-key", key);
    }

    /** Creates the exchange "orders" with a queue, and publishes one message to it. */
    static Channel declareOrders(Connection connection) throws Exception {
        Channel channel = connection.createChannel();
        channel.exchangeDeclare("orders", "direct", true);
        channel.queueDeclare("billing", true, false, false, Map.of());
        channel.queueBind("billing", "orders", "new");
        publish(channel, "orders", "new", "first order");
        channel.queueDeclare("relay", true, false, false, relayTo("orders", "new"));
        channel.queueBind("relay", "amq.topic", "salaries.#");
        return channel;
    }
}
