// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

@Tag("system")
class KafkaSourceTest extends SourceConnectorTck {
    private static ApacheKafka kafka;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void startServer() throws Exception {
        kafka = new ApacheKafka();
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrap());
        try (Admin admin = Admin.create(config)) {
            admin.createTopics(List.of(new NewTopic("items", Optional.of(1), Optional.empty())))
                    .all()
                    .get();
        }
        producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    static void stopServer() throws Exception {
        producer.close();
        kafka.close();
    }

    @Override
    protected SourceConnector connector() {
        return new KafkaSource();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of(
                "bootstrap.servers", kafka.bootstrap(),
                "source.topics", "items",
                "begin", "latest");
    }

    @Override
    protected void give(List<Long> numbers) {
        for (long number : numbers) {
            producer.send(
                    new ProducerRecord<>("items", "" + number, "{\"id\":%d}".formatted(number)));
        }
        producer.flush();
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
    void aTopicThatIsMadeAnewIsReadFromItsStart() throws Exception {
        var settings = Map.of("bootstrap.servers", kafka.bootstrap(), "source.topics", "anew");
        try (var harness = new SourceHarness(new KafkaSource(), "anew", settings);
                var run = harness.task();
                Admin admin =
                        Admin.create(
                                Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()))) {
            fill(admin, "a");
            run.bring(records -> records.size() == 1);
            run.stop();

            admin.deleteTopics(List.of("anew")).all().get();
            fill(admin, "b", "c", "d");
            run.bring(records -> records.size() >= 4);

            // Once more while it runs, and shorter than its position.
            admin.deleteTopics(List.of("anew")).all().get();
            fill(admin, "e");
            run.bring(records -> records.size() >= 5);
            assertThat(harness.records())
                    .extracting(it -> new String(it.value(), UTF_8))
                    .containsExactly("a", "b", "c", "d", "e");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "all"})
    void passesDeletedRecordsOnlyIfItToleratesErrors(String tolerance) throws Exception {
        var partition = new TopicPartition("gap_" + tolerance, 0);
        String topic = partition.topic();
        var settings =
                Map.of(
                        "bootstrap.servers",
                        kafka.bootstrap(),
                        "source.topics",
                        topic,
                        "errors.tolerance",
                        tolerance);
        Map<String, Object> config =
                Map.of("bootstrap.servers", kafka.bootstrap(), "transactional.id", topic);
        try (var harness = new SourceHarness(new KafkaSource(), topic, settings);
                var run = harness.task();
                Admin admin = Admin.create(config);
                var own =
                        new KafkaProducer<>(
                                config, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
            own.initTransactions();
            own.beginTransaction();
            own.send(new ProducerRecord<>(topic, "read"));
            own.commitTransaction();
            // The position passes the commit marker, whose deletion is no gap.
            run.bring(
                    _ ->
                            harness.positions()
                                    .getOrDefault(partition.toString(), "")
                                    .startsWith("2 "));
            run.stop();
            for (String value : List.of("deleted", "deleted", "kept")) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(4))).all().get();

            if (tolerance.equals("none")) {
                assertThatThrownBy(() -> run.bring(records -> records.size() == 2))
                        .hasMessageContainingAll(
                                "offsets 2 to 3 of " + partition, partition + "=4");
                assertThat(harness.records()).hasSize(1);
            } else {
                run.bring(records -> records.size() == 2);
                assertThat(harness.records().getLast().value()).asString(UTF_8).isEqualTo("kept");
            }
        }
    }

    @Test
    void aPollOfHighlyCompressedRecordsIsLimitedByTheirSize() throws Exception {
        String value = "nothing to report ".repeat(5_000);
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        kafka.bootstrap(),
                        "compression.type",
                        "zstd",
                        "batch.size",
                        500_000);
        try (Admin admin = Admin.create(config);
                var own =
                        new KafkaProducer<>(
                                config, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("large", 1, (short) 1))).all().get();
            for (int i = 0; i < 400; i++) {
                own.send(new ProducerRecord<>("large", Integer.toString(i), value));
            }
        }
        var settings = Map.of("bootstrap.servers", kafka.bootstrap(), "source.topics", "large");
        try (var harness = new SourceHarness(new KafkaSource(), "large", settings);
                var run = harness.task()) {
            run.start();
            List<SourceRecord> all = new ArrayList<>();
            while (all.size() < 400) {
                List<SourceRecord> polled = run.poll();
                assertThat(polled.size()).isLessThanOrEqualTo(150);
                all.addAll(polled);
            }

            assertThat(all)
                    .extracting(it -> Integer.valueOf(new String(it.key(), UTF_8)))
                    .isEqualTo(IntStream.range(0, 400).boxed().toList());
        }
    }

    private static void fill(Admin admin, String... values) throws Exception {
        admin.createTopics(List.of(new NewTopic("anew", 1, (short) 1))).all().get();
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrap());
        try (var own =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                own.send(new ProducerRecord<>("anew", value)).get();
            }
        }
    }
}
