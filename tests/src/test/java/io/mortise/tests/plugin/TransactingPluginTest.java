// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.spi.admin.Administration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A bundle reaches the kernel's transactions. Crashes are {@code PluginTransactionTest}'s. */
class TransactingPluginTest {
    /** Takes each message from a queue and writes it to three topics. */
    private static final String RELAY =
            """
            package toy;
            import io.mortise.spi.*;
            import io.mortise.spi.broker.*;
            import io.mortise.spi.protocol.*;
            import io.mortise.spi.queue.*;
            import io.mortise.spi.transaction.Transaction;
            import java.util.ArrayList;
            import java.util.List;
            import java.util.Map;
            import java.util.concurrent.*;
            public final class Relay implements ProtocolProvider, Protocol, QueueListener {
                private final List<Topic> outputs = new ArrayList<>();
                private ExecutorService loop;
                private ProtocolContext context;
                private QueueConsumer consumer;
                @Override public Protocol start(ProtocolContext given) throws Exception {
                    context = given;
                    loop = Executors.newSingleThreadExecutor();
                    for (String name : List.of("a", "b", "c")) {
                        var topic = given.broker().topics().createAutomatically(TenantId.DEFAULT, name)
                                .toCompletableFuture().get();
                        topic.opened().toCompletableFuture().get();
                        outputs.add(topic);
                    }
                    while (!given.queues().topicQueues().ready()) {
                        Thread.sleep(10);
                    }
                    var spec = new QueueSpec(TenantId.DEFAULT, "q", true, QueueOptions.DEFAULT, Map.of());
                    given.queues().declare(spec, List.of(new AddressFilter("in/#")), loop)
                            .thenAcceptAsync(it -> consumer =
                                    it.queue().consume(new ConsumerSpec(loop, 1, 0, true), this), loop)
                            .toCompletableFuture().get();
                    return this;
                }
                @Override public boolean deliver(QueueDelivery delivery) {
                    Transaction transaction = context.beginTransaction();
                    for (Topic topic : outputs) {
                        transaction.append(topic, 0, null, delivery.stored().payload(), List.of());
                    }
                    transaction.acknowledge(consumer, delivery.tag());
                    transaction.commit();
                    return true;
                }
                @Override public void closed(Refusal reason) { }
                @Override public boolean ready() { return true; }
                @Override public void drain(long timeoutNanos) { }
                @Override public void close() throws Exception {
                    loop.submit(consumer::close).get();
                    loop.close();
                }
            }
            """;

    @Test
    void relaysEachMessageOnceAcrossARestart(@TempDir Path data) throws Exception {
        byte[] bundle =
                TestBundle.of("relay")
                        .provider("toy.Relay")
                        .imports("io.mortise.spi.queue,io.mortise.spi.record")
                        .imports("io.mortise.spi.transaction")
                        .source("toy.Relay", RELAY)
                        .bytes();
        try (var broker = start(data)) {
            broker.plugins().install(broker.plugins().receive(new ByteArrayInputStream(bundle)));
            assertThat(relayed(broker, "1")).containsExactlyInAnyOrder("a 1", "b 1", "c 1");
        }
        try (var broker = start(data)) {
            assertThat(relayed(broker, "2")).containsExactlyInAnyOrder("a 2", "b 2", "c 2");
            assertThat(stored(broker, "a")).containsExactly("1", "2");
        }
    }

    private static EmbeddedBroker start(Path data) throws Exception {
        return EmbeddedBroker.builder(data).plugins("protocol-mqtt", "storage-segment").start();
    }

    private static List<String> stored(EmbeddedBroker broker, String topic) throws Exception {
        var request =
                new Administration.Request(
                        "GET",
                        "/api/v1/messages",
                        Map.of("topic", topic, "from", "start"),
                        null,
                        new byte[0]);
        byte[] body = broker.administration().handle(request).toCompletableFuture().get().body();
        return new ObjectMapper().readTree(body).findValuesAsText("value");
    }

    private static List<String> relayed(EmbeddedBroker broker, String text) throws Exception {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        client.connect();
        try (var publishes = client.publishes(MqttGlobalPublishFilter.ALL)) {
            client.subscribeWith().topicFilter("+").qos(MqttQos.AT_LEAST_ONCE).send();
            client.publishWith()
                    .topic("in/x")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload(text.getBytes(UTF_8))
                    .send();
            List<String> got = new ArrayList<>();
            while (got.size() < 3) {
                Mqtt5Publish next = publishes.receive(60, TimeUnit.SECONDS).orElseThrow();
                got.add(next.getTopic() + " " + new String(next.getPayloadAsBytes(), UTF_8));
            }
            return got;
        } finally {
            client.disconnect();
        }
    }
}
