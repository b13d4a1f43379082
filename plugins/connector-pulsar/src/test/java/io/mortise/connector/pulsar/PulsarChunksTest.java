// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.SharedServer;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.shade.org.apache.pulsar.client.impl.TypedMessageBuilderImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads chunked messages from a real Pulsar. */
@Tag("system")
@Tag("no-rerun")
class PulsarChunksTest {
    @RegisterExtension
    static final SharedServer<PulsarServer> PULSAR =
            new SharedServer<>(PulsarServer.class, PulsarServer::new);

    private final PulsarServer pulsar = PULSAR.server();
    private final String topic = "chunks-" + UUID.randomUUID();
    private PulsarClient client;
    private Producer<byte[]> producer;

    @BeforeEach
    void connect() throws Exception {
        client = PulsarClient.builder().serviceUrl(pulsar.url()).build();
        producer = client.newProducer().topic(topic).enableBatching(false).create();
    }

    @AfterEach
    void disconnect() throws Exception {
        client.close();
    }

    @Test
    void interleavedMessagesArriveOnceAcrossRestarts() throws Exception {
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            sendChunk("m" + i, 0);
        }
        try (var harness = harness(1 << 20);
                var run = harness.task()) {
            for (int i = 0; i < 16; i++) {
                sendChunk("m" + i, 1);
                expected.add("m%1$d/0m%1$d/1".formatted(i));
                if (i % 4 == 3) {
                    run.bring(records -> records.size() >= expected.size());
                    run.stop();
                }
            }
            run.start();
            awaitNoBacklog(run);
            assertThat(harness.records())
                    .extracting(it -> new String(it.value(), UTF_8))
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @EnumSource
    void compressedChunksAndBatchesArriveExactly(CompressionType compression) throws Exception {
        byte[] large = new byte[100_000];
        new Random(1).nextBytes(large);
        byte[] small = new byte[10_000];
        var builder = client.newProducer().topic(topic).compressionType(compression);
        builder.clone()
                .enableBatching(false)
                .enableChunking(true)
                .chunkMaxMessageSize(8_000)
                .create()
                .newMessage()
                .key("k")
                .property("p", "v")
                .value(large)
                .send();
        var batching =
                builder.batchingMaxMessages(2)
                        .batchingMaxPublishDelay(1, TimeUnit.MINUTES)
                        .create();
        var firstSend = batching.sendAsync(small);
        var secondSend = batching.sendAsync(small);
        CompletableFuture.allOf(firstSend, secondSend, batching.flushAsync()).get();
        try (var harness = harness(1 << 20);
                var run = harness.task()) {
            run.bring(records -> records.size() >= 3);
            assertThat(harness.records())
                    .extracting(it -> it.value())
                    .containsExactly(large, small, small);
            assertThat(harness.records().getFirst().key()).asString(UTF_8).isEqualTo("k");
            assertThat(harness.records().getFirst().headers())
                    .extracting(it -> it.name())
                    .containsExactly("p");
            awaitNoBacklog(run);
        }
    }

    @Test
    void exceedingTheMemoryLimitFailsWithoutLoss() throws Exception {
        sendChunk("a", 0);
        try (var harness = harness(1);
                var run = harness.task()) {
            assertThatThrownBy(() -> run.bring(records -> !records.isEmpty()))
                    .hasMessageContaining("chunks.max.bytes is 1;");
        }
        sendChunk("a", 1);
        try (var harness = harness(1 << 20);
                var run = harness.task()) {
            run.bring(records -> !records.isEmpty());
            assertThat(harness.records().getFirst().value()).asString(UTF_8).isEqualTo("a/0a/1");
        }
    }

    @Test
    void aMissingFirstChunkStopsTheSourceUntilItsPositionIsSet(@TempDir Path data)
            throws Exception {
        producer.send("before".getBytes(UTF_8));
        sendChunk("a", 1);
        producer.send("next".getBytes(UTF_8));
        try (var broker = ConnectorBroker.start(data, "connector-pulsar")) {
            broker.topic(topic, 1);
            broker.connector(
                    "in",
                    "connector-pulsar",
                    topic,
"""
{"type": "source", "service.url": "%s", "pulsar.topics": "%s"}
"""
                            .formatted(pulsar.url(), topic));
            String error = broker.awaitState("in", "FAILED").path("lastError").asText();
            assertThat(error).contains("lacks some of its chunks");
            assertThat(broker.read(topic, 1))
                    .extracting(it -> it.value())
                    .containsExactly("before");

            Matcher position = Pattern.compile("--set ([^=]+)=([^']+)'").matcher(error);
            assertThat(position.find()).as(error).isTrue();
            broker.request("POST", "/connectors/in/pause", null);
            broker.request(
                    "PATCH",
                    "/connectors/in/positions",
                    "{\"positions\": {\"%s\": \"%s\"}}"
                            .formatted(position.group(1), position.group(2)));
            broker.request("POST", "/connectors/in/resume", null);

            assertThat(broker.read(topic, 2))
                    .extracting(it -> it.value())
                    .containsExactly("before", "next");
        }
    }

    private SourceHarness harness(int maxBytes) {
        return new SourceHarness(
                new PulsarSource(),
                topic,
                Map.of(
                        "service.url",
                        pulsar.url(),
                        "pulsar.topics",
                        topic,
                        "subscription",
                        "test",
                        "prefetch",
                        "4",
                        "chunks.max.bytes",
                        Integer.toString(maxBytes)));
    }

    private void awaitNoBacklog(SourceRun run) {
        ConnectorBroker.await(
                () -> {
                    run.bring(_ -> true);
                    return pulsar.backlog(topic, "test") == 0;
                },
                () -> "the subscription still has a backlog");
    }

    /**
     * Sends one of the two chunks of a message, so that the test determines how chunks interleave.
     */
    private void sendChunk(String uuid, int index) throws Exception {
        byte[] chunk = (uuid + "/" + index).getBytes(UTF_8);
        var message = (TypedMessageBuilderImpl<byte[]>) producer.newMessage();
        message.getMetadataBuilder()
                .setUuid(uuid)
                .setChunkId(index)
                .setNumChunksFromMsg(2)
                .setTotalChunkMsgSize(2 * chunk.length);
        message.value(chunk).send();
    }
}
