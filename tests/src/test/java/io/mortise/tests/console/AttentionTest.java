// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.Channel;
import com.sun.net.httpserver.HttpServer;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Stages incidents beside healthy clients, finds them in every view, and cures them. */
@Tag("system")
@Timeout(900)
class AttentionTest {
    private static final Set<String> INCIDENTS =
            Set.of(
                    "alarm connector-unassigned",
                    "connector-failed gone",
                    "connector-retrying busy",
                    "connector-retrying copies",
                    "queue-full bounded",
                    "publisher-refused kafka too-large",
                    "publisher-refused mqtt not-authorized",
                    "group-stuck paused",
                    "group-stuck crashed",
                    "queue-stuck held",
                    "messages-returning poisoned",
                    "queue-growing unread");

    private static final byte[] BODY = "1".getBytes(UTF_8);

    @AutoClose private BrokerProcess broker;
    private RealClients clients;
    private AdminClient api;

    /** The actions of the clients, which the test's thread repeats. */
    private final List<Callable<?>> actions = new ArrayList<>();

    private volatile boolean cured;

    @Test
    void incidentsAppearWithTheirCausesAndDisappearWhenCured(@TempDir Path folder)
            throws Exception {
        broker = new BrokerProcess(folder).start();
        api = new AdminClient(broker);
        HttpServer receiver = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        try (var all = new RealClients(broker);
                AutoCloseable _ = () -> receiver.stop(0)) {
            clients = all;
            createTopics();
            stageHealthyClients();
            stageConnectors(receiver);
            stageGroups();
            stageQueues();
            stageRefusals();

            runUntil("all incidents", it -> it.containsAll(INCIDENTS));

            assertThat(listed()).isEqualTo(INCIDENTS);
            checkViews();
            cureInConsole();
            cured = true;
            broker.command("connector", "restart", "gone");
            broker.command("plugin", "start", "connector-copy");
            broker.command("queue", "purge", "unread");
            runUntil("no incident", Set::isEmpty);
        }
    }

    private Set<String> listed() {
        return api.call("GET", "/attention")
                .path("entries")
                .valueStream()
                .map(it -> it.path("kind").asText() + " " + it.path("name").asText())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Also fails if a healthy client is listed at any time. */
    private void runUntil(String what, Predicate<Set<String>> done) throws Exception {
        long start = System.nanoTime();
        for (Set<String> now = listed(); !done.test(now); now = listed()) {
            assertThat(INCIDENTS).containsAll(now);
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("the wait for %s; listed: %s", what, now)
                    .isLessThan(Duration.ofMinutes(4));
            act();
        }
        System.out.printf(
                "%s after %d s%n", what, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start));
    }

    private void act() throws Exception {
        for (Callable<?> action : actions) {
            action.call();
        }
        TimeUnit.MILLISECONDS.sleep(300);
    }

    private void createTopics() throws Exception {
        clients.admin()
                .createTopics(
                        List.of(
                                new NewTopic("orders", 2, (short) 1),
                                new NewTopic("payments", 2, (short) 1),
                                new NewTopic("invoices", 1, (short) 1),
                                new NewTopic("small", 1, (short) 1)
                                        .configs(Map.of("max.message.bytes", "200"))))
                .all()
                .get();
        KafkaProducer<String, String> producer = clients.producer("shop");
        actions.add(() -> producer.send(new ProducerRecord<>("orders", 0, null, "1")));
        actions.add(() -> producer.send(new ProducerRecord<>("orders", 1, null, "1")));
        actions.add(() -> producer.send(new ProducerRecord<>("invoices", "1")));
    }

    /** A group that has read all transactions, an idle group, and a queue that keeps up. */
    private void stageHealthyClients() throws Exception {
        try (var payer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                broker.bootstrap(),
                                "transactional.id",
                                "payer"),
                        new StringSerializer(),
                        new StringSerializer())) {
            payer.initTransactions();
            payer.beginTransaction();
            payer.send(new ProducerRecord<>("payments", 0, null, "paid")).get();
            payer.send(new ProducerRecord<>("payments", 1, null, "paid")).get();
            payer.commitTransaction();
        }
        KafkaConsumer<String, String> ledger =
                clients.consumer("ledger", Map.of("enable.auto.commit", false));
        ledger.subscribe(List.of("payments"));
        actions.add(() -> commitEach(ledger));
        broker.command("group", "create", "idle", "--topic", "orders", "--to", "earliest");
        broker.command("queue", "create", "working");
        Channel worker = clients.amqp("worker");
        worker.basicConsume("working", true, (_, _) -> {}, _ -> {});
        actions.add(() -> publish(worker, "working"));
    }

    /** Commits the offset after each record, as Spring Kafka does. */
    private static boolean commitEach(KafkaConsumer<String, String> consumer) {
        for (ConsumerRecord<String, String> it : consumer.poll(Duration.ofMillis(10))) {
            consumer.commitSync(
                    Map.of(
                            new TopicPartition(it.topic(), it.partition()),
                            new OffsetAndMetadata(it.offset() + 1)));
        }
        return true;
    }

    private static boolean publish(Channel channel, String queue) throws Exception {
        channel.basicPublish("", queue, null, BODY);
        return true;
    }

    private void stageConnectors(HttpServer receiver) throws Exception {
        receiver.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        int status =
                                Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
                        exchange.sendResponseHeaders(cured ? 204 : status, -1);
                    }
                });
        receiver.start();
        String url = "url=http://127.0.0.1:" + receiver.getAddress().getPort();
        createConnector("gone", "connector-http", url + "/404");
        createConnector("busy", "connector-http", url + "/503");
        createConnector("copies", "connector-copy", "output.topic=copies");
        broker.command("plugin", "stop", "connector-copy");
    }

    private void createConnector(String name, String plugin, String setting) throws Exception {
        broker.command(
                "connector",
                "create",
                name,
                "--plugin",
                plugin,
                "--topics",
                "orders",
                "--set",
                setting);
    }

    private void stageGroups() throws Exception {
        KafkaConsumer<String, String> paused =
                clients.consumer("paused", Map.of("enable.auto.commit", false));
        KafkaConsumer<String, String> crashed =
                clients.consumer("crashed", Map.of("enable.auto.commit", false));
        paused.subscribe(List.of("orders"));
        crashed.subscribe(List.of("invoices"));
        Callable<?> crashing = () -> commitEach(crashed);
        actions.add(() -> commitEach(paused));
        actions.add(crashing);
        while (paused.assignment().isEmpty() || crashed.assignment().isEmpty()) {
            act();
        }
        // The broker must see the group at work in two of its samples.
        for (long start = System.nanoTime();
                System.nanoTime() - start < TimeUnit.SECONDS.toNanos(16); ) {
            act();
        }
        actions.remove(crashing);
        crashed.close();
        List<TopicPartition> second = List.of(new TopicPartition("orders", 1));
        paused.pause(second);
        actions.add(
                () -> {
                    paused.resume(cured ? second : List.of());
                    return true;
                });
    }

    private void stageQueues() throws Exception {
        for (String queue : List.of("unread", "held", "poisoned", "parked")) {
            broker.command("queue", "create", queue);
        }
        Channel publisher = clients.amqp("publisher");
        publish(publisher, "held");
        publish(publisher, "poisoned");
        actions.add(() -> cured || publish(publisher, "unread"));
        Channel holder = clients.amqp("holder");
        holder.basicConsume("held", false, (_, _) -> {}, _ -> {});
        Channel rejecter = clients.amqp("rejecter");
        actions.add(
                () -> {
                    var message = rejecter.basicGet("poisoned", false);
                    if (message != null) {
                        rejecter.basicReject(message.getEnvelope().getDeliveryTag(), !cured);
                    }
                    if (cured) {
                        holder.basicAck(0, true);
                    }
                    return true;
                });
    }

    private void stageRefusals() throws Exception {
        broker.command("queue", "create", "bounded");
        broker.command(
                "exchange",
                "set-policy",
                "limits",
                "--pattern",
                "^bounded$",
                "--set",
                "max-length=1",
                "--set",
                "overflow=reject-publish",
                "--force");
        Channel channel = clients.amqp("bounded");
        KafkaProducer<String, String> producer = clients.producer("large");
        Mqtt5BlockingClient device = clients.mqtt("device");
        device.connect();
        actions.add(
                () -> {
                    if (!cured) {
                        publish(channel, "bounded");
                        var _ = producer.send(new ProducerRecord<>("small", "x".repeat(500)));
                        device.publishWith().topic("$SYS/broker/uptime").payload(BODY).send();
                    }
                    return true;
                });
    }

    private void checkViews() throws Exception {
        String status = broker.command("status");
        String top = broker.command("top");
        for (JsonNode entry : api.call("GET", "/attention").path("entries")) {
            String kind = entry.path("kind").asText();
            String name = entry.path("name").asText();
            assertThat(status)
                    .contains(kind.equals("alarm") ? "[" + name + "]" : kind + " '" + name + "'");
            assertThat(top).contains(kind + " '" + name + "'");
            assertThat(
                            api.metric(
                                    "mortise_attention_age_seconds{kind=\"%s\",name=\"%s\",tenant=\"default\"}"
                                            .formatted(kind, name)))
                    .isPositive();
        }
        assertThat(status).contains("of orders-1, with a lag of", "its consumers have left", "404");
        assertThat(top).containsPattern("paused .* yes\n");
        assertThat(api.call("GET", "/groups/paused").path("positions"))
                .allMatch(
                        it ->
                                it.path("stalled").asBoolean()
                                        == (it.path("partition").asInt() == 1));
        JsonNode ledger = api.call("GET", "/groups/ledger");
        assertThat(ledger.path("lag").asInt()).as("the markers").isEqualTo(2);
        assertThat(ledger.path("stalled").asBoolean(true)).isFalse();
        broker.command("tenant", "create", "acme");
        assertThat(api.call("GET", "/attention?tenant=acme").path("entries")).isEmpty();
    }

    private void cureInConsole() throws Exception {
        try (var browser = new Browser(broker)) {
            browser.step("logInByLink", Browser.token(broker.command("console")));
            browser.step("overviewNeedsAttention");
            browser.step("causeOf", "gone", "404");
            browser.step("causeOf", "busy", "503");
            browser.step("causeOf", "paused", "no progress");
            browser.step("causeOf", "held", "holder");
            browser.step("causeOf", "poisoned", "First messages");
            browser.step("causeOf", "connector-unassigned", "copies");
            browser.step("moveMessages", "unread", "parked", 5);
            browser.step("discardMessages", "parked", 2);
            browser.step("forgetTopic", "crashed");
            browser.step("createGroupAtStart", "audit", "invoices");
            browser.step("raiseLimitOfPolicy", "limits", 500);
        }
        Await.until(
                "the moved messages",
                () -> api.call("GET", "/queues/parked").path("ready").asInt() == 3);
        assertThat(api.call("GET", "/groups/audit").at("/positions/0/offset").asInt(-1)).isZero();
        assertThat(api.call("GET", "/topology/policies").at("/objects/0/definition").toString())
                .isEqualTo("{\"max-length\":500,\"overflow\":\"reject-publish\"}");
    }
}
