// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * More sessions and retained messages than the heap could hold if each cost what it carries. The
 * quick run uses a heap of 96 MB; the deep run 512 MB, and prints what it measures.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("system")
@Tag("no-rerun")
final class GrowthTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");

    private final HttpClient http = HttpClient.newHttpClient();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    @TempDir private Path folder;
    private BrokerProcess broker;

    private interface Task {
        void run(int number) throws Exception;
    }

    @BeforeEach
    void start() throws Exception {
        broker = new BrokerProcess(folder);
        broker.under(
                "env",
                "MORTISE_JAVA_OPTS=" + (DEEP ? "-Xmx512m" : "-Xmx96m -XX:TieredStopAtLevel=1"));
        broker.start();
        get("/health/ready"); // The client's own start is not part of any figure.
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.shutdownNow();
        http.shutdownNow();
        broker.close();
        assertThat(broker.log()).doesNotContain("MemoryError", "is refused");
    }

    @Test
    void sleepingSessionsWithWildcardsOverManyTopics() throws Exception {
        int topics = DEEP ? 1_000 : 50;
        int sessions = DEEP ? 1_000_000 : 1_000;
        createSleepingSessions(topics, sessions);
        int returning = DEEP ? 1_000 : 200;
        int step = sessions / returning;
        inParallel(
                "messages",
                returning,
                4,
                i -> publish("site" + i % topics + "/device" + i * step + "/x", i));
        restart();

        assertThat(get("/api/v1/sessions/device-" + step).path("behind").asInt()).isOne();
        assertThat(get("/api/v1/sessions/device-1").path("behind").asInt(-1)).isZero();
        inParallel(
                "returning sessions",
                returning,
                returning,
                i -> {
                    try (var device =
                            DeviceClient.resume(broker.mqttPort(), "device-" + i * step)) {
                        assertThat(device.sessionPresent()).isTrue();
                        assertThat(device.receive().getInt()).isEqualTo(i);
                    }
                });
    }

    /** The fleet stays connected, as after a failover, while other devices keep publishing. */
    @Test
    @Tag("deep")
    void aFleetThatReturnsAtOnceIsNotRefused() throws Exception {
        int topics = DEEP ? 1_000 : 50;
        int sessions = DEEP ? 10_000 : 500;
        createSleepingSessions(topics, sessions);
        inParallel(
                "messages",
                sessions,
                20,
                i -> publish("site" + i % topics + "/device" + i + "/x", i));
        restart();

        Queue<DeviceClient> fleet = new ConcurrentLinkedQueue<>();
        Future<?> traffic =
                threads.submit(
                        () -> {
                            for (int i = 0; fleet.size() < sessions; i++) {
                                publish("site" + i % topics + "/other" + i % sessions, i);
                            }
                            return null;
                        });
        try {
            inParallel(
                    "returning fleet",
                    sessions,
                    sessions,
                    i -> {
                        var device = new DeviceClient(broker.mqttPort(), "device-" + i, true);
                        assertThat(device.receive().getInt()).isEqualTo(i);
                        fleet.add(device);
                    });
            traffic.get();
        } finally {
            for (DeviceClient device : fleet) {
                device.close();
            }
        }
    }

    @Test
    void manyRetainedMessagesAndManySubscribersAtOnce() throws Exception {
        retainAndRead(DEEP ? 1_000_000 : 4_000, DEEP ? 1024 : 30_000, DEEP ? 100 : 3);
    }

    @Test
    @Tag("deep")
    void tenGigabytesOfLargeRetainedMessages() throws Exception {
        retainAndRead(20_000, 500_000, 1);
    }

    private void createSleepingSessions(int topics, int sessions) throws Exception {
        inParallel("topics", topics, 20, i -> publish("site" + i + "/created", i));
        inParallel(
                "sessions",
                sessions,
                200,
                i -> {
                    try (var device = new DeviceClient(broker.mqttPort(), "device-" + i, true)) {
                        device.subscribe("+/device" + i + "/#", 1);
                    }
                });
    }

    private void retainAndRead(int count, int bytes, int subscribers) throws Exception {
        inParallel(
                "retained messages",
                4,
                4,
                first -> {
                    try (var publisher = new DeviceClient(broker.mqttPort(), "p" + first, false)) {
                        ByteBuffer payload = ByteBuffer.allocate(bytes);
                        for (int i = first; i < count; i += 4) {
                            payload.putInt(0, i).putInt(bytes - 4, i);
                            publisher.publish("state/device" + i, payload.array(), true);
                        }
                        publisher.awaitAcknowledgements();
                    }
                });
        restart();
        inParallel(
                "subscribers",
                subscribers,
                subscribers,
                number -> {
                    try (var subscriber =
                            new DeviceClient(broker.mqttPort(), "s" + number, false)) {
                        subscriber.subscribe("#", 0);
                        BitSet received = new BitSet(count);
                        for (int i = 0; i < count; i++) {
                            ByteBuffer payload = subscriber.receive();
                            if (payload.getInt(0) == payload.getInt(bytes - 4)) {
                                received.set(payload.getInt(0));
                            }
                        }
                        assertThat(received.nextClearBit(0)).isEqualTo(count);
                    }
                });
    }

    private void publish(String topic, int value) throws IOException {
        try (var publisher = new DeviceClient(broker.mqttPort(), "publisher-" + value, false)) {
            publisher.publish(topic, ByteBuffer.allocate(4).putInt(value).array(), false);
            publisher.awaitAcknowledgements();
        }
    }

    private void restart() throws Exception {
        broker.kill();
        long begun = System.nanoTime();
        broker.start();
        System.out.printf("ready %d ms after kill -9%n", (System.nanoTime() - begun) / 1_000_000);
    }

    /** Runs a task for each number below {@code count}, and asks the health route meanwhile. */
    private void inParallel(String what, int count, int atOnce, Task task) throws Exception {
        long begun = System.nanoTime();
        AtomicInteger next = new AtomicInteger();
        List<Future<?>> workers = new ArrayList<>();
        for (int i = 0; i < atOnce; i++) {
            workers.add(
                    threads.submit(
                            () -> {
                                for (int n = next.getAndIncrement();
                                        n < count;
                                        n = next.getAndIncrement()) {
                                    task.run(n);
                                }
                                return null;
                            }));
        }
        long slowestNanos = 0;
        for (Future<?> worker : workers) {
            while (!worker.isDone()) {
                long asked = System.nanoTime();
                get("/health/ready");
                slowestNanos = Math.max(slowestNanos, System.nanoTime() - asked);
                TimeUnit.MILLISECONDS.sleep(100);
            }
            worker.get();
        }
        System.out.printf(
                "%s: %d ms, slowest health answer %d ms%n",
                what, (System.nanoTime() - begun) / 1_000_000, slowestNanos / 1_000_000);
    }

    private JsonNode get(String path) throws Exception {
        String token = Files.readString(broker.data().resolve("admin.token")).strip();
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + broker.adminPort() + path))
                        .header("Authorization", "Bearer " + token)
                        .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }
}
