// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static io.mortise.tests.console.ExampleLoad.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.Channel;

import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** What the console costs. Pages must work on a large broker; the figures are only printed. */
@Tag("deep")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class ConsoleFiguresTest {
    private static final int TOPICS = 10_000;
    private static final int QUEUES = 10_000;
    private static final int SESSIONS = 20_000;
    private static final int MESSAGES = 1_000_000;
    private static final int AT_ONCE = 100;
    private static final Duration SETTLING = Duration.ofSeconds(60);
    private static final Duration MEASURING = Duration.ofSeconds(60);

    @TempDir Path directory;

    @Test
    void pagesOfALargeBroker() throws Exception {
        try (var broker = new BrokerProcess(directory).start();
                var browser = new Browser(broker)) {
            new ExampleLoad(broker).close();
            fillTopics(broker);
            fillQueues(broker);
            fillSessions(broker);
            double without = percentOfACore(broker);
            browser.step("logInByLink", Browser.token(broker.command("console")));
            double with = percentOfACore(broker);
            System.out.printf(
                    "CPU of the broker: %.2f %% of a core with an open overview, %.2f %% without%n",
                    with, without);
            System.out.print(
                    browser.step(
                            "timePages",
                            "overview",
                            "topics",
                            "topics?search=9999",
                            "topics?sort=messagesIn",
                            "topics?sort=bytes",
                            "topics/events",
                            "topics/events?start=offset&at=100000",
                            "topics/events?key=device-7",
                            "topics/events?contains=nowhere",
                            "topics/events/protocols",
                            "topics/events/partitions",
                            "topics/events/settings",
                            "clients",
                            "sessions",
                            "sessions?search=19999",
                            "sessions/device-7",
                            "groups",
                            "groups/billing",
                            "queues",
                            "queues?sort=backlog",
                            "queues?sort=messagesIn",
                            "queues/invoices.dead",
                            "connectors",
                            "new-connector",
                            "plugins",
                            "users",
                            "rules",
                            "charts",
                            "audit"));
        }
    }

    /** Each topic has a message; the rest are in {@code events}. */
    private static void fillTopics(BrokerProcess broker) throws Exception {
        try (var clients = new RealClients(broker)) {
            Admin admin = clients.admin();
            for (int first = 0; first < TOPICS; first += AT_ONCE) {
                admin.createTopics(
                                IntStream.range(first, first + AT_ONCE)
                                        .mapToObj(i -> new NewTopic("site-" + i, 1, (short) 1))
                                        .toList())
                        .all()
                        .get();
            }
            Mqtt5BlockingClient mqtt = clients.mqtt("filler");
            mqtt.connect();
            IntStream.range(0, TOPICS)
                    .mapToObj(
                            i ->
                                    mqtt.toAsync()
                                            .publishWith()
                                            .topic("site-" + i + "/state")
                                            .qos(MqttQos.AT_LEAST_ONCE)
                                            .payload(bytes("ok"))
                                            .send())
                    .toList()
                    .forEach(sent -> assertThat(sent.join().getError()).isEmpty());
            KafkaProducer<String, String> producer = clients.producer("filler");
            for (int i = TOPICS; i < MESSAGES; i++) {
                producer.send(
                        new ProducerRecord<>(
                                "events",
                                "device-" + i % SESSIONS,
                                "{\"event\":" + i + ",\"text\":\"" + "x".repeat(70) + "\"}"));
            }
        }
    }

    private static void fillQueues(BrokerProcess broker) throws Exception {
        try (var clients = new RealClients(broker)) {
            Channel channel = clients.amqp("filler");
            for (int i = 0; i < QUEUES; i++) {
                channel.queueDeclare("jobs-" + i, true, false, false, null);
            }
        }
    }

    private static void fillSessions(BrokerProcess broker) throws Exception {
        List<Callable<Void>> sessions =
                IntStream.range(0, SESSIONS)
                        .<Callable<Void>>mapToObj(i -> () -> leaveSession(broker, i))
                        .toList();
        try (var threads = Executors.newFixedThreadPool(AT_ONCE)) {
            for (Future<Void> made : threads.invokeAll(sessions)) {
                made.get();
            }
        }
    }

    private static Void leaveSession(BrokerProcess broker, int number) throws Exception {
        try (var clients = new RealClients(broker)) {
            Mqtt5BlockingClient device = clients.mqtt("device-" + number);
            device.connectWith().sessionExpiryInterval(86_400).send();
            device.subscribeWith()
                    .topicFilter("site-" + number % TOPICS + "/commands")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
        }
        return null;
    }

    private static double percentOfACore(BrokerProcess broker) throws InterruptedException {
        ProcessHandle process = ProcessHandle.of(broker.pid()).orElseThrow();
        Thread.sleep(SETTLING);
        Duration before = process.info().totalCpuDuration().orElseThrow();
        Thread.sleep(MEASURING);
        Duration used = process.info().totalCpuDuration().orElseThrow().minus(before);
        return 100.0 * used.toMillis() / MEASURING.toMillis();
    }

    @Test
    void memoryOfAnIdleBroker() throws Exception {
        try (var broker = new BrokerProcess(directory).start()) {
            broker.stop(); // a first start does more than later ones
            long unvisited = settledMegabytes(broker.start());
            try (var browser = new Browser(broker)) {
                browser.step("logInByLink", Browser.token(broker.command("console")));
            }
            long visited = settledMegabytes(broker);
            broker.command("plugin", "uninstall", "admin-console");
            broker.stop();
            long without = settledMegabytes(broker.start());
            assertThat(broker.command("plugin", "list"))
                    .doesNotContainPattern("admin-console.*ACTIVE");
            System.out.printf(
                    "Resident memory: %d MB without the console, %d MB with it, %d MB after a"
                            + " visit%n",
                    without, unvisited, visited);
        }
    }

    private static long settledMegabytes(BrokerProcess broker)
            throws IOException, InterruptedException {
        Thread.sleep(SETTLING);
        String line =
                Files.readAllLines(Path.of("/proc/" + broker.pid() + "/status")).stream()
                        .filter(it -> it.startsWith("VmRSS:"))
                        .findFirst()
                        .orElseThrow();
        return Long.parseLong(line.replaceAll("\\D", "")) / 1024;
    }
}
