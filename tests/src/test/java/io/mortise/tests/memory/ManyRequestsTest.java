// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.memory;

import static io.mortise.tests.memory.RawClients.GUEST;
import static io.mortise.tests.memory.RawClients.MANAGEMENT_PUBLISH;
import static io.mortise.tests.memory.RawClients.json;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.spi.testing.Await;
import io.mortise.tests.memory.RawClients.Http;
import io.mortise.tests.memory.RawClients.Kafka;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.HealthWatch;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Many large, unread, stalled and pending requests at once, with a heap of 256 MB. */
@Tag("deep")
@Timeout(300)
final class ManyRequestsTest {
    private static final byte[] NO_BODY = {};
    private static final String CONFIG =
            """
            plugins:
              protocol-mqtt: {maxPacketBytes: 16000000}
              protocol-kafka:
                group.consumer.session.timeout.ms: 600000
                group.consumer.max.session.timeout.ms: 600000
            """;

    private final HttpClient client = HttpClient.newHttpClient();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<AutoCloseable> connections = new ConcurrentLinkedQueue<>();
    private BrokerProcess broker;
    private HealthWatch health;
    private Http http;
    private String token;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        broker =
                new BrokerProcess(directory, CONFIG)
                        .under("env", "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Xmx256m")
                        .start();
        health = new HealthWatch(broker);
        http = new Http(client, broker.adminPort(), broker.data());
        token = "Bearer " + Files.readString(broker.data().resolve("admin.token")).strip();
        http.createTopic("t", 1);
        assertThat(manage(1, "PUT /api/queues/%2F/q", json("{'durable':true}"))).containsOnly(201);
    }

    @AfterEach
    void stop() throws Exception {
        try {
            assertThat(broker.log()).doesNotContain("MemoryError", "SEVERE", "ERROR");
            closeConnections();
            assertThat(health.failures()).isZero();
            System.out.println(
                    "Slowest answer of the health route: " + health.slowestMillis() + " ms");
        } finally {
            health.close();
            threads.shutdownNow();
            client.shutdownNow();
            broker.close();
        }
    }

    @Test
    void largeBodiesAreAllAccepted() throws Exception {
        String tiny = "{'topic':'t','value':'x'}";
        assertThat(
                        administer(
                                12,
                                "POST /api/v1/messages",
                                json("[" + (tiny + ",").repeat(90_000) + tiny + "]")))
                .containsOnly(200);
        assertThat(manage(30, MANAGEMENT_PUBLISH, RawClients.managementMessage("q", 15_000_000)))
                .containsOnly(200);
        try (Connection amqp = amqp()) {
            assertThat(amqp.createChannel().messageCount("q")).isEqualTo(30);
        }
        assertThat(
                        manage(
                                4,
                                "POST /api/definitions",
                                json("{'queues':[" + "{},".repeat(5_000_000) + "{}]}")))
                .containsOnly(413);
        assertThat(
                        together(
                                30,
                                request(
                                        broker.managementPort(),
                                        MANAGEMENT_PUBLISH,
                                        "none",
                                        new byte[15_000_000])))
                .containsOnly(401);
    }

    @Test
    void unreadResponsesAreBoundedAndTheirClientsClosed() throws Exception {
        http.publish("t", 12_000_000);
        String read = "GET /api/v1/messages?topic=t&from=start";
        assertThat(administer(60, read, NO_BODY)).containsOnly(200, 503);
        assertThat(administer(1, "GET /api/v1/topics", NO_BODY)).containsOnly(200);
        double unread = http.metric("mortise_memory_response_bytes");
        Await.until(
                "a client is closed", () -> http.metric("mortise_memory_response_bytes") < unread);
        assertThat(http.call("GET", "/api/v1/messages?topic=t&from=start", "").body().length())
                .isGreaterThan(12_000_000);
        closeConnections();

        try (Connection amqp = amqp()) {
            Channel channel = amqp.createChannel();
            channel.confirmSelect();
            for (int i = 0; i < 300; i++) {
                channel.basicPublish("", "q", null, new byte[1_000_000]);
            }
            channel.waitForConfirmsOrDie();
            assertThat(
                            manage(
                                    60,
                                    "POST /api/queues/%2F/q/get",
                                    json("{'count':300,'ackmode':'ack_requeue_true'}")))
                    .containsOnly(200, 503);
            assertThat(manage(1, "GET /api/overview", NO_BODY)).containsOnly(200);
            assertThat(channel.messageCount("q")).isEqualTo(300);
        }
    }

    @Test
    void longListsAreBounded() throws Exception {
        try (Connection amqp = amqp()) {
            Channel channel = amqp.createChannel();
            for (int i = 0; i < 10_000; i++) {
                channel.queueDeclareNoWait("q" + i, false, false, false, null);
            }
            channel.queueDeclarePassive("q9999");
            assertThat(manage(12, "GET /api/queues", NO_BODY)).contains(200).isSubsetOf(200, 503);
        }
    }

    @Test
    void stalledFramesOfEachProtocolGiveWay() throws Exception {
        Socket mqtt = open(broker.mqttPort());
        mqtt.getOutputStream().write("\20\14\0\4MQTT\4\2\0\0\0\0".getBytes(UTF_8));
        assertThat(mqtt.getInputStream().readNBytes(4)).hasSize(4);
        Socket remoting = RawClients.connectRemoting(broker.rocketMqPort());
        connections.add(remoting);
        List<Socket> stalled =
                List.of(
                        stall(mqtt, new byte[] {0x32, -1, -1, -1, 3}),
                        stall(remoting, ByteBuffer.allocate(4).putInt(8_000_000).array()),
                        stall(
                                open(broker.adminPort()),
                                RawClients.head("POST /api/v1/messages", token, 3_000_000)),
                        stall(
                                open(broker.managementPort()),
                                RawClients.head(MANAGEMENT_PUBLISH, GUEST, 3_000_000)));

        // This body needs the whole pool.
        http.publish("t", 15_000_000);
        for (Socket socket : stalled) {
            String last = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertThat(last).matches("(?s)|HTTP/1.1 408.*");
        }
    }

    @Test
    void publishersThatLeaveBeforeTheirConfirmsKeepNoMemory() throws Exception {
        byte[] large = new byte[5_000_000];
        together(
                30,
                () -> {
                    try (Connection amqp = amqp()) {
                        amqp.createChannel().basicPublish("", "q", null, large);
                        return amqp;
                    }
                });
        try (Connection amqp = amqp()) {
            Channel channel = amqp.createChannel();
            var delivered = new CountDownLatch(30);
            channel.basicConsume("q", true, (_, _) -> delivered.countDown(), _ -> {});
            delivered.await();
        }
    }

    @Test
    void pendingFetchesAndManyProducerIdsLeaveRoomForOthers() throws Exception {
        http.createTopic("silent", 1);
        var topic =
                new FetchRequestData.FetchTopic()
                        .setTopic("silent")
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()));
        var fetch =
                new FetchRequestData()
                        .setMinBytes(1)
                        .setMaxWaitMs(300_000)
                        .setTopics(List.of(topic));
        for (int i = 0; i < 100; i++) {
            var kafka = new Kafka(broker.kafkaPort());
            connections.add(kafka);
            for (int request = 0; request < 1_280; request++) {
                kafka.send(fetch, 12);
            }
        }
        var ids = new AtomicInteger();
        together(
                50,
                () -> {
                    try (var kafka = new Kafka(broker.kafkaPort())) {
                        for (int i = 0; i < 2_200; i++) {
                            assertThat(kafka.produce("t", ids.incrementAndGet(), NO_BODY))
                                    .isEqualTo(Errors.NONE);
                        }
                        return kafka;
                    }
                });
    }

    @Test
    void membersOfAGroupEndAtTheLimit() throws Exception {
        try (var kafka = new Kafka(broker.kafkaPort())) {
            Await.until("the coordinator", () -> kafka.commit("g", "t", 1, "") == Errors.NONE);
            var members = new AtomicInteger();
            together(
                    100,
                    () -> {
                        try (var own = new Kafka(broker.kafkaPort())) {
                            for (int i = 0; i < 100; i++) {
                                assertThat(own.join("g", "m" + members.incrementAndGet(), "t"))
                                        .isEqualTo(Errors.NONE);
                            }
                            return own;
                        }
                    });
            assertThat(kafka.join("g", "more", "t")).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
            assertThat(kafka.join("g", "m1", "t")).isEqualTo(Errors.NONE);
        }
    }

    /** Sends the beginning of a large frame, and returns once that holds memory. */
    private Socket stall(Socket socket, byte[] head) throws IOException {
        double before = http.metric("mortise_memory_transit_bytes");
        socket.getOutputStream().write(head);
        RawClients.writeZeros(socket, 200_000);
        Await.until("a reservation", () -> http.metric("mortise_memory_transit_bytes") > before);
        return socket;
    }

    private void closeConnections() throws Exception {
        while (!connections.isEmpty()) {
            connections.remove().close();
        }
        Await.until(
                "unused pools",
                () ->
                        http.metric("mortise_memory_transit_bytes")
                                        + http.metric("mortise_memory_response_bytes")
                                == 0);
    }

    private List<Integer> administer(int clients, String request, byte[] body) throws Exception {
        return together(clients, request(broker.adminPort(), request, token, body));
    }

    private List<Integer> manage(int clients, String request, byte[] body) throws Exception {
        return together(clients, request(broker.managementPort(), request, GUEST, body));
    }

    /** The connection stays open, with the response unread but for its status. */
    private Callable<Integer> request(int port, String request, String authorization, byte[] body) {
        return () -> RawClients.status(open(port), request, authorization, body);
    }

    private <T> List<T> together(int clients, Callable<T> work) throws Exception {
        List<T> results = new ArrayList<>();
        for (Future<T> each : threads.invokeAll(Collections.nCopies(clients, work))) {
            results.add(each.get());
        }
        return results;
    }

    private Socket open(int port) throws IOException {
        Socket socket = RawClients.connect(port);
        connections.add(socket);
        return socket;
    }

    private Connection amqp() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }
}
