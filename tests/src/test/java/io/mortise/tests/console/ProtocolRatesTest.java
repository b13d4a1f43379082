// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.datatypes.MqttQos;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.rocketmq.RocketClients;
import io.nats.client.Nats;
import io.nats.client.Options;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The rates count the clients of RocketMQ and NATS, AMQP streams and recovered queues. {@link
 * LoadPagesTest} has the other protocols.
 */
@Tag("system")
@Timeout(400)
class ProtocolRatesTest {
    private static final Duration POLL_PAUSE = Duration.ofMillis(500);

    /** Publishes one message and receives it. */
    private interface RoundTrip {
        void run() throws Exception;
    }

    @Test
    void countsRocketMqClients(@TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(folder).start();
                var clients = new RocketClients("127.0.0.1:" + broker.rocketMqPort(), null)) {
            broker.command("topic", "create", "orders");
            var producer = clients.producer();
            var inbox = clients.read("billing", "orders");
            assertCounted(
                    broker,
                    "rocketmq",
                    () -> {
                        producer.send(RocketClients.message("orders", "x"));
                        assertThat(inbox.texts(1)).containsExactly("x");
                    });
        }
    }

    @Test
    void countsNatsClients(@TempDir Path folder) throws Exception {
        int port = FreePorts.next();
        try (var broker = new BrokerProcess(folder, "  nats: {port: " + port + "}\n").start()) {
            broker.command("plugin", "install", "protocol-nats");
            broker.command("topic", "create", "orders");
            Duration timeout = Duration.ofMinutes(1);
            try (var client =
                    Nats.connect(
                            Options.builder()
                                    .server("nats://127.0.0.1:" + port)
                                    .connectionTimeout(timeout)
                                    .build())) {
                var subscription = client.subscribe("orders.>");
                client.flush(timeout);
                assertCounted(
                        broker,
                        "nats",
                        () -> {
                            client.publish("orders.new", new byte[1]);
                            assertThat(subscription.nextMessage(timeout)).isNotNull();
                        });
            }
        }
    }

    @Test
    void theCatchAllFlowHasDivertedPublishersButNotRefusedOnes(@TempDir Path folder)
            throws Exception {
        try (var broker = new BrokerProcess(folder).start();
                var clients = new RealClients(broker)) {
            var api = new AdminClient(broker);
            broker.command("topic", "create", "a.b");
            var refused = clients.mqtt("refused");
            var diverted = clients.mqtt("diverted");
            refused.connect();
            diverted.connect();
            Await.until(
                    "the diverted publisher",
                    () -> {
                        for (int i = 0; i < 20; i++) {
                            var publish =
                                    refused.publishWith()
                                            .topic("__mortise_missing/x")
                                            .qos(MqttQos.AT_LEAST_ONCE);
                            assertThatThrownBy(publish::send).hasMessageContaining("PUBACK");
                        }
                        // This name collides with a.b.
                        diverted.publishWith().topic("a_b/x").qos(MqttQos.AT_LEAST_ONCE).send();
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
                        List<String> names =
                                api.call("GET", "/topics/mqtt/flow")
                                        .path("clients")
                                        .findValuesAsText("name");
                        assertThat(names).doesNotContain("refused");
                        return names.contains("diverted");
                    });
        }
    }

    @Test
    void aStreamHasTheRatesOfItsTopic(@TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(folder).start();
                var clients = new RealClients(broker)) {
            var api = new AdminClient(broker);
            var channel = clients.amqp("reader");
            channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
            channel.basicQos(1_000);
            channel.basicConsume("log", false, (_, _) -> {}, _ -> {});
            Await.until(
                    "the rates of the stream",
                    () -> {
                        sendToQueue(api, "log");
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
                        JsonNode rates = api.call("GET", "/queues/log").path("rates");
                        JsonNode flow = api.call("GET", "/topics/amq.queue.log/flow");
                        return rates.path("messagesIn").asDouble() > 0
                                && rates.path("messagesOut").asDouble() > 0
                                && flow.at("/readers/0/rate").asDouble() > 0;
                    });
        }
    }

    @Test
    void aRestartDoesNotCountABacklogAsNewMessages(@TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(folder).start()) {
            var api = new AdminClient(broker);
            api.call("PUT", "/topology/queues", Map.of("name", "jobs"));
            for (int i = 0; i < 5; i++) {
                sendToQueue(api, "jobs");
            }
            broker.stop();
            broker.start();
            sendToQueue(api, "jobs");

            Await.until(
                    "a sample of the whole backlog",
                    () -> {
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
                        return api.call("GET", "/queues/jobs/history")
                                .findValuesAsText("size")
                                .contains("6");
                    });
            String labels = "{queue=\"jobs\",tenant=\"default\"}";
            assertThat(api.metric("mortise_queue_in_messages_total" + labels)).isOne();
            assertThat(api.metric("mortise_queue_out_messages_total" + labels)).isZero();
        }
    }

    private static void sendToQueue(AdminClient api, String queue) {
        api.call(
                "POST",
                "/exchanges/amq.default/publish",
                Map.of("routingKey", queue, "value", "x"));
    }

    /** Sends until the flow shows the protocol's clients, and then compares the totals. */
    private static void assertCounted(BrokerProcess broker, String protocol, RoundTrip roundTrip)
            throws Exception {
        var api = new AdminClient(broker);
        List<JsonNode> flows = new ArrayList<>();
        Await.until(
                "the rates of " + protocol,
                POLL_PAUSE,
                () -> {
                    assertDoesNotThrow(roundTrip::run);
                    JsonNode latest =
                            assertDoesNotThrow(() -> api.call("GET", "/topics/orders/flow"));
                    flows.add(latest);
                    return hasAllRates(latest.path("protocols"))
                            && hasAllRates(latest.path("clients"));
                });
        JsonNode flow = flows.getLast();
        assertThat(flow.path("protocols").findValuesAsText("protocol")).containsExactly(protocol);
        assertThat(flow.path("clients").findValuesAsText("protocol")).containsOnly(protocol);

        int expected = flows.size();
        for (String direction : List.of("in", "out")) {
            String metric =
                    "mortise_topic_"
                            + direction
                            + "_messages_total{tenant=\"default\",topic=\"orders\"}";
            Await.until(metric, POLL_PAUSE, () -> api.metric(metric) >= expected);
            assertThat(api.metric(metric)).isEqualTo(expected);
        }
    }

    private static boolean hasAllRates(JsonNode rows) {
        return Stream.of("messagesIn", "bytesIn", "messagesOut", "bytesOut")
                .allMatch(rate -> rows.findValues(rate).stream().anyMatch(it -> it.asDouble() > 0));
    }
}
