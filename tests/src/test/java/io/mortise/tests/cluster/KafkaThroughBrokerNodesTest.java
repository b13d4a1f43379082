// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.SharedFixture;
import io.mortise.tests.listener.Certificates;
import io.mortise.tests.process.ChildProcess;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Java's and librdkafka's clients on two broker nodes with TLS, in a cluster with 3 000 topics.
 * Their input is in the object store.
 */
@Timeout(600)
@Tag("system")
@Tag("no-rerun")
class KafkaThroughBrokerNodesTest {
    private static final int TOPICS = 3_000;
    private static final int PARTITIONS = 4;
    private static final String INPUT = "numbers";
    private static final List<String> VALUES =
            IntStream.range(0, 100).mapToObj(Integer::toString).toList();

    private static EmbeddedCluster cluster;
    private static List<EmbeddedBroker> nodes;
    private static Path authority;

    @RegisterExtension
    static final SharedFixture FIXTURE =
            new SharedFixture(
                    KafkaThroughBrokerNodesTest::start, KafkaThroughBrokerNodesTest::stop);

    private static void start(Path folder) throws Exception {
        new Certificates(folder).issue("server", Certificates.EC, 1);
        authority = folder.resolve("ca.crt");
        cluster =
                TieredBrokers.create(folder, Files.createDirectory(folder.resolve("bucket")))
                        .withKey()
                        .withStableLeader()
                        .start();
        String tls =
                "listeners: {kafka: {tls: {certificate: '%1$s/server.crt', key: '%1$s/server.key'}}}"
                        .formatted(folder);
        nodes = List.of(cluster.startBrokerNode(10, tls), cluster.startBrokerNode(11, tls));
        try (Admin admin = Admin.create(config())) {
            for (int from = 0; from < TOPICS; from += 500) {
                admin.createTopics(
                                IntStream.range(from, from + 500)
                                        .mapToObj(i -> new NewTopic("idle" + i, 1, (short) -1))
                                        .toList())
                        .all()
                        .get();
            }
            admin.createTopics(
                            List.of(
                                    new NewTopic(INPUT, PARTITIONS, (short) -1)
                                            .configs(TieredBrokers.cold())))
                    .all()
                    .get();
        }
        try (var producer = producer(INPUT)) {
            write(producer, INPUT, List.of("aborted"));
            producer.abortTransaction();
            write(producer, INPUT, VALUES);
            producer.commitTransaction();
        }
        Topic topic =
                requireNonNull(cluster.active().broker().topics().find(TenantId.DEFAULT, INPUT));
        Await.until(
                "the upload of the input",
                () ->
                        IntStream.range(0, PARTITIONS)
                                .mapToObj(i -> requireNonNull(topic.partition(i)))
                                .allMatch(it -> it.localStartOffset() == it.highWatermark()));
    }

    private static void stop() {
        nodes.forEach(EmbeddedBroker::close);
        cluster.close();
    }

    private static String bootstrap() {
        return nodes.stream()
                .map(it -> "127.0.0.1:" + it.port("kafka"))
                .collect(Collectors.joining(","));
    }

    private static Map<String, Object> config(String... more) {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", bootstrap());
        config.put("security.protocol", "SSL");
        config.put("ssl.truststore.type", "PEM");
        config.put("ssl.truststore.location", authority.toString());
        for (int i = 0; i < more.length; i += 2) {
            config.put(more[i], more[i + 1]);
        }
        return config;
    }

    private static KafkaProducer<String, String> producer(String transactionalId) {
        var producer =
                new KafkaProducer<>(
                        config("transactional.id", transactionalId),
                        new StringSerializer(),
                        new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private static void write(
            KafkaProducer<String, String> producer, String topic, List<String> values) {
        producer.beginTransaction();
        for (String value : values) {
            var _ = producer.send(new ProducerRecord<>(topic, value, value));
        }
        producer.flush();
    }

    private static List<String> committed(String topic) {
        return KafkaRead.all(config("isolation.level", "read_committed"), topic).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    @Test
    void aJavaGroupCopiesInATransaction() throws Exception {
        try (var consumer =
                        new KafkaConsumer<>(
                                config(
                                        "group.id",
                                        "java",
                                        "group.protocol",
                                        "consumer",
                                        "auto.offset.reset",
                                        "earliest",
                                        "isolation.level",
                                        "read_committed",
                                        "enable.auto.commit",
                                        "false"),
                                new StringDeserializer(),
                                new StringDeserializer());
                var producer = producer("java");
                Admin admin = Admin.create(config())) {
            consumer.subscribe(List.of(INPUT));
            List<String> read = new ArrayList<>();
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            Await.until(
                    "the input",
                    () -> {
                        var records = consumer.poll(Duration.ofMillis(100));
                        records.forEach(it -> read.add(it.value()));
                        offsets.putAll(records.nextOffsets());
                        return read.size() >= VALUES.size();
                    });
            write(producer, "idle1", read);
            producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            producer.commitTransaction();

            assertThat(consumer.committed(offsets.keySet())).isEqualTo(offsets);
            assertThat(committed("idle1")).containsExactlyInAnyOrderElementsOf(VALUES);
            assertThat(admin.listGroups().all().get())
                    .map(GroupListing::groupId)
                    .containsOnlyOnce("java");
            assertThat(admin.listTransactions().all().get())
                    .map(TransactionListing::transactionalId)
                    .containsOnlyOnce("java");
        }
    }

    /** The ids are spread over both nodes, and librdkafka must find each in the metadata. */
    @Test
    void librdkafkaStartsWithEveryTransactionalIdAndCopiesInATransaction() throws Exception {
        ChildProcess.run(
                "/usr/bin/python3 src/test/clients/python/kafka_tls_copy.py %s '%s' %s idle2 %d"
                        .formatted(bootstrap(), authority, INPUT, VALUES.size()));

        assertThat(committed("idle2")).containsExactlyInAnyOrderElementsOf(VALUES);
    }

    @Test
    void kafkaStreamsCountsExactlyOnce(@TempDir Path state) {
        var builder = new StreamsBuilder();
        builder.stream(INPUT, Consumed.with(Serdes.String(), Serdes.String()))
                .groupBy((_, _) -> "all", Grouped.with(Serdes.String(), Serdes.String()))
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to("idle3", Produced.with(Serdes.String(), Serdes.String()));
        var settings = new Properties();
        settings.putAll(
                config(
                        "application.id",
                        "counter",
                        "processing.guarantee",
                        "exactly_once_v2",
                        "state.dir",
                        state.toString()));

        try (var application = new KafkaStreams(builder.build(), settings)) {
            application.start();
            Await.until("the last count", () -> committed("idle3").contains("100"));
        }

        assertThat(committed("idle3")).doesNotHaveDuplicates().endsWith("100");
    }

    @Test
    void theAdminClientSeesAllTopicsAndOnlyBrokerNodes() throws Exception {
        try (Admin admin = Admin.create(config())) {
            List<String> ids =
                    admin.describeCluster().nodes().get().stream().map(Node::idString).toList();

            assertThat(ids).containsExactlyInAnyOrder("1000", "1001");
            assertThat(
                            admin.listConfigResources(
                                            Set.of(ConfigResource.Type.BROKER),
                                            new ListConfigResourcesOptions())
                                    .all()
                                    .get())
                    .map(ConfigResource::name)
                    .containsExactlyInAnyOrderElementsOf(ids);
            assertThat(admin.listTopics().names().get()).hasSizeGreaterThan(TOPICS);
        }
    }
}
