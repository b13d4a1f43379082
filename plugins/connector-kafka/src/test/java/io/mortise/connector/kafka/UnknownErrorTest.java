// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.connector.SinkHarness;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A compacted topic refuses a record without a key. A proxy replaces that error with one that does
 * not name its cause.
 */
@Tag("system")
class UnknownErrorTest {
    private static final String NO_KEY = "-";

    private static ServerSocket proxy;
    private static ApacheKafka kafka;

    @BeforeAll
    static void startServer() throws Exception {
        proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        int port = FreePorts.next();
        Thread.ofVirtual().start(() -> acceptClients(port));
        kafka =
                new ApacheKafka(
                        port, "advertised.listeners=PLAINTEXT://127.0.0.1:" + proxy.getLocalPort());
    }

    @AfterAll
    static void stopServer() throws Exception {
        kafka.close();
        proxy.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recordIsRejectedWhileOthersAreAccepted(boolean transactions) throws Exception {
        String topic = "some-" + transactions;
        try (var harness = harness(topic, "all", transactions, NO_KEY, "a", "b", NO_KEY);
                var run = harness.task()) {
            run.finish();
            assertThat(run.rejected()).map(it -> it.source().offset()).containsExactly(0L, 3L);
            assertThat(keys(topic))
                    .isEqualTo(transactions ? List.of("a", "b") : List.of("a", "a", "b", "b"));
        }
    }

    @Test
    void withoutToleranceTheSinkStopsAtTheRecord() throws Exception {
        try (var harness = harness("strict", "none", true, "a", NO_KEY, "b");
                var run = harness.task()) {
            assertThatThrownBy(run::finish).isInstanceOf(RejectedRecordException.class);
            assertThat(keys("strict")).containsExactly("a");
        }
    }

    @Test
    void errorOfAllRecordsRejectsNone() throws Exception {
        try (var harness = harness("outage", "all", true, NO_KEY, NO_KEY, NO_KEY);
                var run = harness.task()) {
            run.start();
            assertThatThrownBy(() -> run.put(3))
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("offset 0");
            assertThat(run.rejected()).isEmpty();
        }
    }

    private static SinkHarness harness(
            String topic, String tolerance, boolean transactions, String... keys) throws Exception {
        try (Admin admin =
                Admin.create(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()))) {
            var compacted =
                    new NewTopic(topic, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
            admin.createTopics(List.of(compacted)).all().get();
        }
        var settings =
                Map.of(
                        "bootstrap.servers",
                        kafka.bootstrap(),
                        "errors.tolerance",
                        tolerance,
                        "transactions",
                        Boolean.toString(transactions),
                        "producer.linger.ms",
                        "1000");
        var harness = new SinkHarness(new KafkaSink(), topic, settings, topic);
        harness.patience(Duration.ofMinutes(2));
        for (int i = 0; i < keys.length; i++) {
            harness.append(0, i, keys[i].equals(NO_KEY) ? null : keys[i], "value".getBytes(UTF_8));
        }
        return harness;
    }

    private static List<String> keys(String topic) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", kafka.bootstrap(), "isolation.level", "read_committed");
        List<TopicPartition> all = List.of(new TopicPartition(topic, 0));
        List<String> keys = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            long end = consumer.endOffsets(all).values().iterator().next();
            while (consumer.position(all.getFirst()) < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(it -> keys.add(it.key()));
            }
        }
        return keys;
    }

    private static void acceptClients(int port) {
        while (!proxy.isClosed()) {
            try {
                Socket client = proxy.accept();
                try {
                    connect(client, new Socket(InetAddress.getLoopbackAddress(), port));
                } catch (IOException starting) {
                    client.close();
                }
            } catch (IOException closed) {
                // The tests have ended.
            }
        }
    }

    private static void connect(Socket client, Socket server) {
        Map<Integer, Short> produceVersions = new ConcurrentHashMap<>();
        forward(
                client,
                server,
                request -> {
                    if (request.getShort(0) == ApiKeys.PRODUCE.id) {
                        produceVersions.put(request.getInt(4), request.getShort(2));
                    }
                });
        forward(
                server,
                client,
                response -> {
                    Short version = produceVersions.remove(response.getInt(0));
                    if (version != null) {
                        hideCause(response, version);
                    }
                });
    }

    /** Changes the errors in place. The response gets shorter, and its limit marks the new end. */
    private static void hideCause(ByteBuffer response, short version) {
        var bytes = new ByteBufferAccessor(response);
        var _ = new ResponseHeaderData(bytes, ApiKeys.PRODUCE.responseHeaderVersion(version));
        int bodyStart = response.position();
        var body = new ProduceResponseData(bytes, version);
        body.responses().stream()
                .flatMap(it -> it.partitionResponses().stream())
                .filter(it -> it.errorCode() == Errors.INVALID_RECORD.code())
                .forEach(
                        it ->
                                it.setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code())
                                        .setRecordErrors(List.of()));
        var cache = new ObjectSerializationCache();
        body.size(cache, version);
        response.position(bodyStart);
        body.write(bytes, cache, version);
        response.flip();
    }

    private static void forward(Socket from, Socket to, Consumer<ByteBuffer> inspection) {
        Thread.ofVirtual()
                .start(
                        () -> {
                            try (from;
                                    to) {
                                to.setTcpNoDelay(true);
                                var in = new DataInputStream(from.getInputStream());
                                while (true) {
                                    ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                                    inspection.accept(frame);
                                    to.getOutputStream()
                                            .write(
                                                    ByteBuffer.allocate(
                                                                    Integer.BYTES + frame.limit())
                                                            .putInt(frame.limit())
                                                            .put(frame)
                                                            .array());
                                }
                            } catch (IOException closed) {
                                // One side has disconnected.
                            }
                        });
    }
}
