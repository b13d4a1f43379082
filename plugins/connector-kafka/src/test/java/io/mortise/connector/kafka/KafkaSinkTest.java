// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.connector.testing.AwkwardValues;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SourceHarness;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

@Tag("system")
class KafkaSinkTest extends SinkConnectorTck {
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");
    private static ApacheKafka kafka;

    @BeforeAll
    static void startServer() throws Exception {
        kafka = new ApacheKafka();
    }

    @AfterAll
    static void stopServer() throws Exception {
        kafka.close();
    }

    @Override
    protected SinkConnector connector() {
        return new KafkaSink();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of(
                "bootstrap.servers", kafka.bootstrap(),
                "topic", "copy-of-${topic}",
                "producer.max.request.size", "100000");
    }

    @Override
    protected byte[] unfit(long number) {
        return new byte[200_000];
    }

    @Override
    protected Collection<Long> arrived() {
        Map<String, Object> config =
                Map.of("bootstrap.servers", kafka.bootstrap(), "isolation.level", "read_committed");
        List<Long> found = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> all =
                    consumer.partitionsFor("copy-of-kit").stream()
                            .map(it -> new TopicPartition(it.topic(), it.partition()))
                            .toList();
            consumer.assign(all);
            consumer.seekToBeginning(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            while (all.stream().anyMatch(it -> consumer.position(it) < ends.get(it))) {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(
                                record -> {
                                    Matcher id = ID.matcher(String.valueOf(record.value()));
                                    if (id.find()) {
                                        found.add(Long.parseLong(id.group(1)));
                                    }
                                });
            }
        }
        return found;
    }

    @Override
    protected Savepoints savepoints() {
        return () -> {
            var copy = kafka.copyData();
            return () -> kafka.restartFrom(copy);
        };
    }

    @Override
    protected void away() throws Exception {
        kafka.pause();
    }

    @Override
    protected void back() throws Exception {
        kafka.resume();
    }

    @Test
    void aRefusedRecordDoesNotTakeItsNeighboursAlong() throws Exception {
        try (Admin admin =
                Admin.create(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()))) {
            var topic =
                    new NewTopic("keyed", 1, (short) 1)
                            .configs(Map.of("cleanup.policy", "compact"));
            admin.createTopics(List.of(topic)).all().get();
        }
        var settings =
                Map.of(
                        "bootstrap.servers",
                        kafka.bootstrap(),
                        "errors.tolerance",
                        "all",
                        "producer.linger.ms",
                        "1000");
        try (var harness = new SinkHarness(new KafkaSink(), "keyed", settings, "keyed");
                var run = harness.task()) {
            harness.append(0, 0, "a", value(0));
            harness.append(0, 1, null, value(1));
            harness.append(0, 2, "c", value(2));
            run.finish();
            assertThat(run.rejected()).extracting(it -> it.source().offset()).containsExactly(1L);
        }
    }

    @Test
    void awkwardValuesArriveExactly() throws Exception {
        try (Admin admin =
                Admin.create(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("values", 1, (short) 1))).all().get();
        }
        List<byte @Nullable []> bodies = new ArrayList<>(AwkwardValues.bodies(900_000));
        bodies.add(null);
        try (var sink =
                        new SinkHarness(
                                new KafkaSink(),
                                "values-out",
                                Map.of("bootstrap.servers", kafka.bootstrap()),
                                "values");
                var source =
                        new SourceHarness(
                                new KafkaSource(),
                                "values-in",
                                Map.of(
                                        "bootstrap.servers",
                                        kafka.bootstrap(),
                                        KafkaSource.TOPICS,
                                        "values"))) {
            AwkwardValues.assertRoundTrip(
                    sink,
                    source,
                    "values",
                    bodies,
                    new Header("text", AwkwardValues.TEXT.getBytes(UTF_8)),
                    new Header("empty", new byte[0]),
                    new Header("binary", new byte[] {-1, 0}),
                    NullHeaders.of("null", null),
                    new Header("twice", new byte[] {65}),
                    new Header("twice", new byte[] {66}));
        }
    }

    @Test
    void aTimestampThatTheClusterRefusesRejectsTheRecord() throws Exception {
        var settings = Map.of("bootstrap.servers", kafka.bootstrap(), "errors.tolerance", "all");
        try (var harness = new SinkHarness(new KafkaSink(), "future", settings, "future");
                var run = harness.task()) {
            harness.append(
                    new SinkRecord("future", "future", 0, 0, 1L << 50, null, value(0), List.of()));
            harness.append(0, 1, null, value(1));
            run.finish();
            assertThat(run.rejected()).extracting(it -> it.source().offset()).containsExactly(0L);
        }
    }
}
