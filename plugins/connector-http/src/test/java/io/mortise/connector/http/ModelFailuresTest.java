// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http;

import static io.mortise.connector.http.ModelServer.reply;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.http.enrich.EnrichProcessor;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.testing.connector.ProcessorHarness;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Failures of a model server whose status misleads about their cause. */
class ModelFailuresTest {
    private static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";

    private final Map<String, String> settings = new HashMap<>();
    private ModelServer server;

    @BeforeEach
    void start() throws IOException {
        server = new ModelServer();
        settings.putAll(
                Map.of("url", server.url(), "output.topic", "out", "errors.tolerance", "all"));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private ProcessorHarness started() throws Exception {
        var harness = new ProcessorHarness(new EnrichProcessor(), "c", settings, "in");
        harness.start();
        return harness;
    }

    /** Passes the values 0 to 2, and returns the cause of a retry or an empty string. */
    private static String attempt(ProcessorHarness harness) throws Exception {
        try {
            harness.put(
                    IntStream.range(0, 3)
                            .mapToObj(
                                    it ->
                                            harness.record(
                                                    it, "k", Integer.toString(it).getBytes(UTF_8)))
                            .toList());
            harness.commit(true);
            return "";
        } catch (PartialWriteException e) {
            harness.retry();
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void aLoadingModelIsAwaitedAndThenRejectsOnlyBadRecords() throws Exception {
        settings.put("url", server.url() + "v2/models/wear/versions/2/infer?a=b");
        server.model = (exchange, _) -> reply(exchange, 400, "not ready");
        try (var harness = started()) {
            assertThat(attempt(harness)).contains("/v2/models/wear/versions/2/ready answers 400");

            server.model = (exchange, body) -> reply(exchange, body.equals("1") ? 400 : 200, body);
            assertThat(attempt(harness)).isEmpty();
            assertThat(harness.values()).containsExactly("0", "2");
            assertThat(harness.rejected()).hasSize(1);
        }
    }

    @Test
    void aModelThatHasJustBecomeReadyGetsTheRecordAgain() throws Exception {
        settings.put("url", server.url() + "v2/models/wear/infer");
        Set<String> seen = ConcurrentHashMap.newKeySet();
        server.model =
                (exchange, body) ->
                        reply(exchange, !body.isEmpty() && seen.add(body) ? 400 : 200, body);
        try (var harness = started()) {
            assertThat(attempt(harness)).isEmpty();
            assertThat(harness.values()).containsExactly("0", "1", "2");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 0|1|2", "false, 0"})
    void anOutageOrAMissingDeadLetterTopicRejectsNothing(boolean letters, String failing)
            throws Exception {
        if (letters) {
            settings.put(DEAD_LETTERS, "dead");
        }
        server.model = (exchange, body) -> reply(exchange, body.matches(failing) ? 500 : 200, body);
        try (var harness = started()) {
            for (int i = 0; i < 5; i++) {
                assertThat(attempt(harness)).contains("answers 500", "record in-0 offset 0");
            }
            server.model = ModelServer.ECHO;
            assertThat(attempt(harness)).isEmpty();
            assertThat(harness.values()).containsExactly("0", "1", "2");
        }
    }

    @Test
    void recordsThatAloneFailBecomeDeadLetters(@TempDir Path data) throws Exception {
        server.model = (exchange, body) -> reply(exchange, body.startsWith("-") ? 500 : 200, body);
        settings.putAll(
                Map.of("type", "enrich", DEAD_LETTERS, "dead", "errors.retry.delay.max.ms", "100"));
        try (var broker = ConnectorBroker.start(data, "connector-http")) {
            for (String topic : List.of("in", "out", "dead")) {
                broker.topic(topic, 1);
            }
            broker.connector(
                    "c", "connector-http", "in", new ObjectMapper().writeValueAsString(settings));
            for (String value : List.of("1", "-2", "-3", "4", "5")) {
                broker.publish("in/a", value);
            }

            assertThat(broker.read("out", 3))
                    .map(ConsumerRecord::value)
                    .containsExactly("1", "4", "5");
            assertThat(broker.read("dead", 2))
                    .map(ConsumerRecord::value)
                    .containsExactly("-2", "-3");
        }
    }
}
