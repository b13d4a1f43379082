// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.tests.cluster.SingleNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What scripts and tools written for Apache Kafka say about topics, and expect to hear. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TopicConfigsTest {
    /** The configs that Kafka 4.4 added, which Mortise does not have. */
    private static final List<String> UNSUPPORTED =
            List.of(
                    "errors.deadletterqueue.group.enable",
                    "remote.copy.lag.bytes",
                    "remote.copy.lag.ms");

    /** Values beside Kafka's own defaults. */
    private static final Map<String, String> SAMPLES =
            Map.of(
                    "compression.gzip.level", "6",
                    "min.insync.replicas", "2",
                    "leader.replication.throttled.replicas", "0:0,1:0",
                    "follower.replication.throttled.replicas", "*",
                    "segment.bytes", "1073741824");

    private KafkaBroker broker;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data);
        admin = broker.admin();
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    private void create(String name, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs))).all().get();
    }

    private Config configs(ConfigResource.Type type, String name) throws Exception {
        var resource = new ConfigResource(type, name);
        return admin.describeConfigs(
                        List.of(resource), new DescribeConfigsOptions().includeDocumentation(true))
                .all()
                .get()
                .get(resource);
    }

    private Config topic(String name) throws Exception {
        return configs(ConfigResource.Type.TOPIC, name);
    }

    private void alter(String topic, OpType operation, String key, String value, boolean dry)
            throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var change = new AlterConfigOp(new ConfigEntry(key, value), operation);
        admin.incrementalAlterConfigs(
                        Map.of(resource, List.of(change)),
                        new AlterConfigsOptions().validateOnly(dry))
                .all()
                .get();
    }

    @Test
    void everyConfigOfApacheKafkaIsTakenShownAndReset() throws Exception {
        List<String> keys =
                LogConfig.nonInternalConfigNames().stream()
                        .filter(key -> !UNSUPPORTED.contains(key))
                        .toList();
        Map<String, String> asked = new HashMap<>();
        for (String key : keys) {
            ConfigKey known = LogConfig.configKeys().get(key);
            String standard = ConfigDef.convertToString(known.defaultValue, known.type);
            asked.put(key, SAMPLES.getOrDefault(key, standard));
        }
        create("everything", asked);
        Config shown = topic("everything");
        for (String key : keys) {
            assertThat(shown.get(key)).as(key).isNotNull();
            assertThat(shown.get(key).documentation()).as(key).isNotEmpty();
        }
        asked.forEach((key, value) -> assertThat(shown.get(key).value()).isEqualTo(value));
        assertThat(shown.get("flush.ms").documentation()).startsWith("No effect here: ");
        alter("everything", OpType.DELETE, "min.insync.replicas", null, false);
        assertThat(topic("everything").get("min.insync.replicas").value()).isEqualTo("1");
    }

    @Test
    void unsupportedConfigsAreRefused() {
        for (String key : UNSUPPORTED) {
            String value = String.valueOf(LogConfig.configKeys().get(key).defaultValue);
            assertThatThrownBy(() -> create("unsupported", Map.of(key, value)))
                    .hasCauseInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining(key);
        }
    }

    @Test
    void whatWouldPromiseTieredStorageIsRefused() {
        assertThatThrownBy(() -> create("tiered", Map.of("remote.storage.enable", "true")))
                .hasCauseInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("remote.storage.enable");
    }

    /** Terraform and Strimzi take any difference for a change that somebody else has made. */
    @Test
    void theTopicsOwnConfigsReadBackAsTheyWereSet() throws Exception {
        var set = Map.of("cleanup.policy", "compact,delete", "retention.ms", "604800000");
        create("declared", set);

        assertThat(
                        topic("declared").entries().stream()
                                .filter(
                                        it ->
                                                it.source()
                                                        == ConfigEntry.ConfigSource
                                                                .DYNAMIC_TOPIC_CONFIG)
                                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value)))
                .isEqualTo(set);
    }

    /** Cruise Control names each replica that it moves. */
    @Test
    void aLongListOfThrottledReplicasIsTakenAsFarAsItCanBeShown() throws Exception {
        String key = "leader.replication.throttled.replicas";
        String replicas =
                IntStream.range(0, 4_000)
                        .mapToObj(it -> it + ":0")
                        .collect(Collectors.joining(", "));
        create("throttled", Map.of(key, replicas));
        String more =
                IntStream.range(0, 4_500)
                        .mapToObj(it -> it + ":1")
                        .collect(Collectors.joining(","));

        assertThat(topic("throttled").get(key).value()).isEqualTo(replicas);
        assertThatThrownBy(() -> alter("throttled", OpType.APPEND, key, more, false))
                .hasCauseInstanceOf(InvalidConfigurationException.class);
    }

    @Test
    void aRequestThatRepeatsATopicIsAnsweredWithinABound() throws Exception {
        create("repeated", Map.of());
        Schema schema = ApiKeys.DESCRIBE_CONFIGS.messageType.requestSchemas()[1];
        var resource =
                new Struct(
                                (Schema)
                                        schema.get("resources")
                                                .def
                                                .type
                                                .arrayElementType()
                                                .orElseThrow())
                        .set("resource_type", ConfigResource.Type.TOPIC.id())
                        .set("resource_name", "repeated");
        try (var client = new SchemaClient(broker.broker().port("kafka"), "")) {
            Struct answer =
                    client.call(
                            ApiKeys.DESCRIBE_CONFIGS,
                            1,
                            Map.of("resources", Collections.nCopies(1_002, resource)));

            assertThat(SchemaClient.find(answer, "error_code"))
                    .filteredOn(it -> !it.equals(Errors.NONE.code()))
                    .containsExactly(Errors.INVALID_REQUEST.code());
        }
    }

    @Test
    void listsGrowAndShrink() throws Exception {
        create("lists", Map.of());
        alter("lists", OpType.APPEND, "cleanup.policy", "compact", false);
        assertThat(topic("lists").get("cleanup.policy").value()).isEqualTo("delete,compact");
        alter("lists", OpType.SUBTRACT, "cleanup.policy", "delete", false);
        assertThat(topic("lists").get("cleanup.policy").value()).isEqualTo("compact");
        assertThatThrownBy(() -> alter("lists", OpType.APPEND, "retention.ms", "1", false))
                .hasCauseInstanceOf(InvalidRequestException.class);
    }

    @Test
    void olderClientsReplaceAllConfigs() throws Exception {
        create("replaced", Map.of("retention.ms", "1000", "compression.type", "gzip"));
        try (var old = new OldKafkaClient(broker.bootstrap())) {
            old.alterConfigs("replaced", Map.of("retention.bytes", "5"));
        }
        Config configs = topic("replaced");
        assertThat(configs.get("retention.bytes").value()).isEqualTo("5");
        assertThat(configs.get("retention.ms").value()).isEqualTo("604800000");
        assertThat(configs.get("compression.type").value()).isEqualTo("producer");
    }

    @Test
    void aDryRunChangesNothing() throws Exception {
        create("dry", Map.of());
        alter("dry", OpType.SET, "retention.ms", "1", true);
        assertThat(topic("dry").get("retention.ms").value()).isEqualTo("604800000");
        assertThatThrownBy(() -> alter("dry", OpType.SET, "retention.ms", "soon", true))
                .hasCauseInstanceOf(InvalidConfigurationException.class);
    }

    @Test
    @SingleNode("It expects one broker or one replica")
    void theBrokerTellsWhatToolsAskFor() throws Exception {
        int id = admin.describeCluster().nodes().get().iterator().next().id();
        Config configs = configs(ConfigResource.Type.BROKER, Integer.toString(id));
        assertThat(configs.get("num.partitions").value()).isEqualTo("1");
        assertThat(configs.get("message.max.bytes").value()).isEqualTo("1048588");
        assertThat(configs.get("min.insync.replicas").value()).isEqualTo("1");
        assertThat(configs.get("default.replication.factor").value()).isEqualTo("1");
        assertThat(configs.get("log.retention.ms").value()).isEqualTo("604800000");
        assertThat(configs.get("auto.create.topics.enable").value()).isEqualTo("true");
        assertThat(configs.get("num.partitions").type()).isEqualTo(ConfigEntry.ConfigType.INT);
    }

    @Test
    void recordsOfACompactedTopicAreNotDeletedByOffset() throws Exception {
        create("compacted", Map.of("cleanup.policy", "compact"));
        var partition = new TopicPartition("compacted", 0);
        assertThatThrownBy(
                        () ->
                                admin.deleteRecords(
                                                Map.of(partition, RecordsToDelete.beforeOffset(0)))
                                        .all()
                                        .get())
                .hasCauseInstanceOf(PolicyViolationException.class);
    }

    @Test
    void namesWithTwoUnderscoresAreFreeButForTheBrokersOwn() throws Exception {
        create("__canary", Map.of());
        try (var producer = broker.producer()) {
            producer.send(new ProducerRecord<>("__automatic", "v")).get();
        }
        assertThat(admin.listTopics().names().get()).contains("__canary", "__automatic");
        for (String own : List.of("__mortise_sessions", "__transaction_state")) {
            assertThatThrownBy(() -> create(own, Map.of()))
                    .hasCauseInstanceOf(InvalidTopicException.class);
        }
    }

    @Test
    void timestampsBeyondTheBoundsAreRefused() throws Exception {
        create("timely", Map.of("message.timestamp.before.max.ms", "3600000"));
        long now = System.currentTimeMillis();
        try (var producer = broker.producer()) {
            for (long wrong : new long[] {now * 1000, now - TimeUnit.HOURS.toMillis(2)}) {
                assertThatThrownBy(() -> send(producer, wrong))
                        .hasCauseInstanceOf(InvalidTimestampException.class);
            }
            send(producer, now + TimeUnit.MINUTES.toMillis(30));
            alter("timely", OpType.SET, "message.timestamp.type", "LogAppendTime", false);
            send(producer, now * 1000);
        }
    }

    private static void send(KafkaProducer<String, String> producer, long timestamp)
            throws Exception {
        producer.send(new ProducerRecord<>("timely", 0, timestamp, "k", "v")).get();
    }

    @Test
    void aProducerGoesOnAfterItsTopicWasMadeAnew() throws Exception {
        create("anew", Map.of());
        try (var producer = broker.producer("max.block.ms", 30_000)) {
            producer.send(new ProducerRecord<>("anew", 0, "k", "first")).get();
            producer.send(new ProducerRecord<>("anew", 0, "k", "second")).get();
            admin.deleteTopics(List.of("anew")).all().get();
            try {
                create("anew", Map.of());
            } catch (ExecutionException e) { // the producer's next look was faster
                assertThat(e).hasCauseInstanceOf(TopicExistsException.class);
            }
            for (int i = 0; i < 3; i++) {
                assertThat(producer.send(new ProducerRecord<>("anew", 0, "k", "later")).get())
                        .matches(it -> it.offset() < 3);
            }
        }
    }
}
