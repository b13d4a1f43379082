// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.rabbitmq.client.Channel;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Rates, sorting and the flow of a topic in the API, Prometheus, the command line and the console,
 * under a load of three protocols.
 */
@Tag("system")
@Timeout(900)
class LoadPagesTest {
    private static final int TOPICS = 1_000;

    @Test
    void showsWhereTheLoadIs(@TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(folder).start();
                var clients = new RealClients(broker);
                var load = Executors.newSingleThreadScheduledExecutor()) {
            clients.admin()
                    .createTopics(
                            Stream.concat(
                                            Stream.of("orders", "partners"),
                                            IntStream.range(1, TOPICS).mapToObj(it -> "idle-" + it))
                                    .map(it -> new NewTopic(it, 1, (short) 1))
                                    .toList())
                    .all()
                    .get();
            var api = new AdminClient(broker);
            var running =
                    load.scheduleWithFixedDelay(
                            traffic(clients, api), 0, 100, TimeUnit.MILLISECONDS);

            checkApi(api);
            assertThat(broker.command("top", "--limit", "1"))
                    .containsPattern("TOPIC .*\norders ")
                    .containsPattern("QUEUE .*\nshipping ")
                    .containsPattern("GROUP .*\nreports ");
            try (var browser = new Browser(broker)) {
                browser.step("logInByLink", Browser.token(broker.command("console")));
                browser.step("firstAfterOneClick", "topics", "In/s", "orders");
                browser.step("firstAfterOneClick", "queues", "Ready", "shipping");
                browser.step("firstAfterOneClick", "groups", "Lag", "reports");
                browser.step("firstAfterOneClick", "clients", "In/s", "web-shop");
                browser.step("noProgress", "queues", "shipping");
                browser.step(
                        "flow",
                        "orders",
                        "web-shop,kiosk-7,call-centre,partner-import",
                        "billing,reports,invoices,shipping,archive,dashboard");
            }
            assertThat(running.isDone()).as("the load has failed").isFalse();
        }
    }

    private static void checkApi(AdminClient api) {
        Await.until(
                "rates of all protocols and working readers",
                () -> {
                    JsonNode flow = api.call("GET", "/topics/orders/flow");
                    long protocols =
                            flow.path("protocols")
                                    .valueStream()
                                    .filter(
                                            it ->
                                                    it.at("/rates/messagesIn").asDouble() > 0
                                                            && it.at("/rates/bytesOut").asDouble()
                                                                    > 0)
                                    .count();
                    Set<String> working =
                            flow.path("readers")
                                    .valueStream()
                                    .filter(it -> it.path("rate").asDouble() > 0)
                                    .map(it -> it.path("name").asText())
                                    .collect(Collectors.toSet());
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
                    return protocols == 3
                            && flow.path("writingConnectors")
                                    .findValuesAsText("name")
                                    .equals(List.of("partner-import"))
                            && working.equals(Set.of("billing", "invoices", "archive"));
                });
        assertThat(api.call("GET", "/queues?sort=growth").at("/queues/0/name").asText())
                .isEqualTo("shipping");
        for (String name : List.of("in_bytes_total", "out_bytes_total", "stored_bytes")) {
            assertThat(
                            api.metric(
                                    "mortise_topic_"
                                            + name
                                            + "{tenant=\"default\",topic=\"orders\"}"))
                    .as(name)
                    .isPositive();
        }
        List<String> names = new ArrayList<>();
        String after = "";
        do {
            JsonNode page =
                    api.call("GET", "/topics?search=idle&sort=bytes&limit=300&after=" + after);
            page.path("topics").forEach(it -> names.add(it.path("name").asText()));
            after = page.path("next").asText("");
        } while (!after.isEmpty());
        assertThat(names).hasSize(TOPICS - 1).doesNotHaveDuplicates();
    }

    /**
     * Returns one round of the load. The group {@code reports} and the queue {@code shipping} are
     * stuck.
     */
    private static Runnable traffic(RealClients clients, AdminClient api) throws Exception {
        JsonNode amqp = api.call("GET", "/topics/orders").at("/names/amqp");
        String exchange = amqp.path("exchange").asText();
        Channel warehouse = clients.amqp("warehouse");
        warehouse.basicQos(10);
        for (String queue : List.of("invoices", "shipping")) {
            warehouse.queueDeclare(queue, true, false, false, null);
            warehouse.queueBind(queue, exchange, amqp.path("bindingKey").asText());
            warehouse.basicConsume(queue, queue.equals("invoices"), (_, _) -> {}, _ -> {});
        }
        api.call("POST", "/plugins?id=connector-sql");
        api.call(
                "POST",
                "/connectors",
                Map.of(
                        "name",
                        "archive",
                        "plugin",
                        "connector-sql",
                        "topics",
                        List.of("orders"),
                        "settings",
                        Map.of(
                                "sql",
                                "SELECT payload.total FROM input WHERE payload.total > 100",
                                "output.topic",
                                "large")));
        api.call(
                "POST",
                "/connectors",
                Map.of(
                        "name",
                        "partner-import",
                        "plugin",
                        "connector-sql",
                        "topics",
                        List.of("partners"),
                        "settings",
                        Map.of(
                                "sql",
                                "SELECT payload.total FROM input",
                                "output.topic",
                                "orders")));
        clients.admin()
                .alterConsumerGroupOffsets(
                        "reports",
                        Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        var dashboard = clients.mqtt("dashboard");
        dashboard.connect();
        dashboard
                .toAsync()
                .subscribeWith()
                .topicFilter("orders/#")
                .qos(MqttQos.AT_MOST_ONCE)
                .callback(_ -> {})
                .send()
                .join();
        var kiosk = clients.mqtt("kiosk-7");
        kiosk.connect();
        var shop = clients.producer("web-shop");
        var billing = clients.consumer("billing");
        billing.subscribe(List.of("orders"));
        Channel callCentre = clients.amqp("call-centre");
        String order = "{\"total\": 42}";
        return () -> {
            IntStream.range(0, 8).forEach(_ -> shop.send(new ProducerRecord<>("orders", order)));
            IntStream.range(0, 3)
                    .forEach(
                            _ ->
                                    kiosk.publishWith()
                                            .topic("orders/kiosk")
                                            .payload(order.getBytes(UTF_8))
                                            .send());
            shop.send(new ProducerRecord<>("partners", order));
            billing.poll(Duration.ofMillis(10));
            billing.commitAsync();
            try {
                callCentre.basicPublish(
                        exchange, amqp.path("routingKey").asText(), null, order.getBytes(UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }
}
