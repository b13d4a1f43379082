// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.SimulatedFileLayer;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.tests.kafka.Stored;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A bundle reaches the kernel's transactions; MQTT and Kafka clients read what comes of them.
 * {@code PluginTransactionTest} has many more crashes, in a simulation.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("no-rerun")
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
                        Thread.sleep(10); // the SPI has no event for it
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

    private static final List<String> OUTPUTS = List.of("a", "b", "c");

    private final SimulatedFileLayer disk = new SimulatedFileLayer(15);

    @TempDir Path data;

    /** The power fails at the first force of a message's way, then at the second, and so on. */
    @Test
    void relaysEachMessageOnceWheneverThePowerFails() throws Exception {
        try (var broker = start()) {
            broker.plugins().install(broker.plugins().receive(new ByteArrayInputStream(bundle())));
        }
        int force = 1;
        while (failsAtForce(force)) {
            force++;
        }
        assertThat(force).as("forces of the input, the records and the decision").isGreaterThan(3);

        try (var broker = start();
                var client = new MqttClient(broker)) {
            client.relay("last");
            String bootstrap = "127.0.0.1:" + broker.port("kafka");
            List<String> input = Stored.values(bootstrap, "in", "read_committed");
            assertThat(input).filteredOn(it -> it.startsWith("at force")).hasSizeGreaterThan(1);
            for (String output : OUTPUTS) {
                assertThat(Stored.values(bootstrap, output, "read_committed"))
                        .as(output)
                        .isEqualTo(input);
            }
        }
    }

    /** False if a message gets through with fewer forces. */
    private boolean failsAtForce(int number) throws Exception {
        var forcesLeft = new AtomicInteger(number);
        try (var broker = start();
                var client = new MqttClient(broker)) {
            client.relay("before force " + number); // behind what the last failure has left
            disk.faults(
                    (operation, _) -> {
                        if (operation == VolatileFileLayer.Operation.FORCE
                                && forcesLeft.decrementAndGet() <= 0) {
                            throw new IOException("the power fails");
                        }
                    });
            String text = "at force " + number;
            client.publish(text);
            Await.until("it fails or arrives", () -> forcesLeft.get() <= 0 || client.has(text));
            return forcesLeft.get() <= 0;
        } finally {
            disk.crash();
            disk.faults((_, _) -> {});
        }
    }

    private static byte[] bundle() throws Exception {
        return TestBundle.of("relay")
                .provider("toy.Relay")
                .imports("io.mortise.spi.queue,io.mortise.spi.record")
                .imports("io.mortise.spi.transaction")
                .source("toy.Relay", RELAY)
                .bytes();
    }

    private EmbeddedBroker start() throws Exception {
        return EmbeddedBroker.builder(data)
                .plugins("protocol-mqtt", "protocol-kafka", "storage-segment")
                .aroundLogs(
                        (_, files) ->
                                files instanceof DiskFileLayer it
                                                && it.root().endsWith("logs/segment")
                                        ? disk
                                        : files)
                .start();
    }

    /** Publishes to the relay's queue and subscribes to its three topics. */
    private static final class MqttClient implements AutoCloseable {
        private final Queue<String> received = new ConcurrentLinkedQueue<>();
        private final Mqtt5AsyncClient client;

        MqttClient(EmbeddedBroker broker) {
            client =
                    Mqtt5Client.builder()
                            .serverHost("127.0.0.1")
                            .serverPort(broker.port("mqtt"))
                            .buildAsync();
            client.connect().join();
            client.subscribeWith()
                    .topicFilter("+")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .callback(
                            it ->
                                    received.add(
                                            it.getTopic()
                                                    + " "
                                                    + new String(it.getPayloadAsBytes(), UTF_8)))
                    .send()
                    .join();
        }

        void publish(String text) {
            var _ =
                    client.publishWith()
                            .topic("in/x")
                            .qos(MqttQos.AT_LEAST_ONCE)
                            .payload(text.getBytes(UTF_8))
                            .send();
        }

        boolean has(String text) {
            return OUTPUTS.stream().allMatch(it -> received.contains(it + " " + text));
        }

        void relay(String text) {
            publish(text);
            Await.until("three topics have " + text, () -> has(text));
        }

        @Override
        public void close() {
            client.disconnect().exceptionally(_ -> null).join(); // a failed disk may have ended it
            assertThat(received).doesNotHaveDuplicates();
        }
    }
}
