// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.memory;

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

import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Thousands of connections publish more than the memory of a broker with 256 MB, all at once. */
@Tag("deep")
@Timeout(180)
final class ManyPublishersTest {
    private static final int CLIENTS = 3_000;
    private static final byte[] PAYLOAD = new byte[100_000];

    private final HttpClient client = HttpClient.newHttpClient();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<AutoCloseable> connections = new ArrayList<>();
    private final List<Callable<Object>> publishers = new ArrayList<>();
    private BrokerProcess broker;
    private Http http;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        broker =
                new BrokerProcess(directory)
                        .under("env", "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Xmx256m")
                        .start();
        http = new Http(client, broker.adminPort(), broker.data());
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        threads.shutdownNow();
        client.shutdownNow();
        for (AutoCloseable each : connections) {
            each.close();
        }
        assertThat(
                        broker.log()
                                .lines()
                                .filter(it -> it.matches(".*(MemoryError|SEVERE|ERROR).*"))
                                .limit(3))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"100000,2,4", "2000,100,4", "100000,2,3000"})
    void mqtt(int bytes, int messages, int partitions) throws Exception {
        http.createTopic("t", partitions);
        for (int i = 0; i < CLIENTS; i++) {
            Socket socket = kept(RawClients.connect(broker.mqttPort()));
            socket.getOutputStream().write("\20\14\0\4MQTT\4\2\0\0\0\0".getBytes(UTF_8));
            assertThat(socket.getInputStream().readNBytes(4)).hasSize(4);
            String topic = "t/" + i;
            publishers.add(
                    () -> {
                        for (int id = 1; id <= messages; id++) {
                            socket.getOutputStream()
                                    .write(RawClients.mqttPublishHead(topic, id, bytes));
                            socket.getOutputStream().write(PAYLOAD, 0, bytes);
                        }
                        return assertThat(socket.getInputStream().readNBytes(4 * messages))
                                .hasSize(4 * messages);
                    });
        }
        publishTogether();
    }

    @Test
    void kafka() throws Exception {
        http.createTopic("t", 1);
        byte[] frame = Kafka.frame(Kafka.produceRequest("t", -1, PAYLOAD), 11);
        for (int i = 0; i < CLIENTS; i++) {
            Kafka kafka = kept(new Kafka(broker.kafkaPort()));
            assertThat(kafka.call(new MetadataRequestData(), 9)).isEqualTo(Errors.NONE);
            publishers.add(
                    () -> {
                        kafka.write(frame);
                        kafka.write(frame);
                        return assertThat(
                                        List.of(
                                                kafka.receive(ApiKeys.PRODUCE, 11),
                                                kafka.receive(ApiKeys.PRODUCE, 11)))
                                .containsOnly(Errors.NONE);
                    });
        }
        publishTogether();
    }

    @Test
    void rocketMq() throws Exception {
        http.createTopic("t", 1);
        RemotingCommand send = RemotingCommand.createRequestCommand(10, null);
        send.setExtFields(new HashMap<>(RawClients.sendFields("t")));
        send.setBody(PAYLOAD);
        byte[] frame = send.encode().array();
        for (int i = 0; i < CLIENTS; i++) {
            Socket socket = kept(RawClients.connectRemoting(broker.rocketMqPort()));
            publishers.add(
                    () -> {
                        socket.getOutputStream().write(frame);
                        socket.getOutputStream().write(frame);
                        for (int response = 0; response < 2; response++) {
                            assertThat(
                                            RemotingCommand.decode(RawClients.readFrame(socket))
                                                    .getCode())
                                    .isZero();
                        }
                        return socket;
                    });
        }
        publishTogether();
    }

    @Test
    void amqp() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setThreadFactory(Thread.ofVirtual().factory());
        for (int i = 0; i < CLIENTS; i++) {
            Connection connection = factory.newConnection();
            connections.add(connection::abort);
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, null);
            channel.confirmSelect();
            publishers.add(
                    () -> {
                        channel.basicPublish("", "q", null, PAYLOAD);
                        channel.basicPublish("", "q", null, PAYLOAD);
                        return assertThat(channel.waitForConfirms()).isTrue();
                    });
        }
        publishTogether();
    }

    private <T extends AutoCloseable> T kept(T connection) {
        connections.add(connection);
        return connection;
    }

    private void publishTogether() throws Exception {
        try (var health = new HealthWatch(broker)) {
            for (Future<Object> each : publishers.stream().map(threads::submit).toList()) {
                each.get();
            }
            assertThat(health.failures()).isZero();
            System.out.println(
                    "Slowest answer of the health route: " + health.slowestMillis() + " ms");
        }
        Await.until("unused pools", () -> http.metric("mortise_memory_transit_bytes") == 0);
    }
}
