// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.cluster.SingleNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The calls of Kafka's Admin client behind the pages of Kafbat UI (its {@code
 * ReactiveAdminClient}), with its options, and what it reads of the answers.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class WebUiCallsTest {
    private KafkaBroker broker;
    private Admin admin;
    private int node;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data);
        admin = broker.admin();
        node = admin.describeCluster().controller().get().id();
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void theDashboardFindsTheClusterAndWhatItCanDo() throws Exception {
        var cluster =
                admin.describeCluster(
                        new DescribeClusterOptions().includeAuthorizedOperations(true));
        assertThat(cluster.clusterId().get()).isNotEmpty();
        assertThat(cluster.authorizedOperations().get()).contains(AclOperation.ALTER);

        Config settings = configs(ConfigResource.Type.BROKER, Integer.toString(node));
        var features = admin.describeFeatures().featureMetadata().get().finalizedFeatures();
        assertThat(features.get("metadata.version").maxVersionLevel())
                .as("what it shows as the version 4.3-IV0")
                .isEqualTo((short) 30);
        assertThat(settings.get("delete.topic.enable").value()).isEqualTo("true");
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).isNotNull();
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get()).isEmpty();
    }

    @Test
    @SingleNode("It expects one broker or one replica")
    void everyListedTopicHasPartitionsOffsetsConfigsAndASize() throws Exception {
        TopicPartition written = written("listed");
        admin.alterConsumerGroupOffsets("g", Map.of(written, new OffsetAndMetadata(1))).all().get();

        Set<String> names =
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
        assertThat(names).contains("listed", "__consumer_offsets");
        var sizes = admin.describeLogDirs(List.of(node)).allDescriptions().get().get(node).values();
        for (var topic : admin.describeTopics(names).allTopicNames().get().values()) {
            var first = new TopicPartition(topic.name(), 0);
            assertThat(topic.partitions()).allMatch(it -> it.isr().equals(List.of(it.leader())));
            assertThat(offset(first, OffsetSpec.latest()))
                    .isGreaterThanOrEqualTo(offset(first, OffsetSpec.earliest()));
            assertThat(
                            configs(ConfigResource.Type.TOPIC, topic.name())
                                    .get("cleanup.policy")
                                    .documentation())
                    .isNotEmpty();
            assertThat(sizes).as(topic.name()).anyMatch(it -> it.replicaInfos().containsKey(first));
        }
        var producers = admin.describeProducers(List.of(written)).partitionResult(written).get();
        assertThat(producers.activeProducers()).hasSize(1);
    }

    @Test
    void aTopicIsEditedClearedAndDeleted() throws Exception {
        TopicPartition written = written("edited");
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, "edited");
        var set =
                new AlterConfigOp(
                        new ConfigEntry("retention.ms", "3600000"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all().get();
        admin.createPartitions(Map.of("edited", NewPartitions.increaseTo(2))).all().get();
        admin.deleteRecords(Map.of(written, RecordsToDelete.beforeOffset(1))).all().get();

        // Its form shows the default beside each value: that of the synonym with this source.
        assertThat(configs(ConfigResource.Type.TOPIC, "edited").get("retention.ms").synonyms())
                .extracting(ConfigEntry.ConfigSynonym::source)
                .containsExactly(
                        ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG,
                        ConfigEntry.ConfigSource.DEFAULT_CONFIG);
        assertThat(offset(written, OffsetSpec.earliest())).isEqualTo(1);
        admin.deleteTopics(List.of("edited")).all().get();
        assertThat(admin.listTopics().names().get()).doesNotContain("edited");
    }

    @Test
    void aGroupIsShownWithItsMembersResetByTimeAndDeleted() throws Exception {
        TopicPartition written = written("read");
        try (var consumer = broker.consumer("group.id", "shown")) {
            consumer.subscribe(List.of("read"));
            assertThat(KafkaBroker.poll(consumer, 1)).hasSize(1);
            assertThat(admin.listGroups(ListGroupsOptions.forConsumerGroups()).all().get())
                    .extracting(GroupListing::groupId)
                    .contains("shown");
            var group = admin.describeConsumerGroups(List.of("shown")).all().get().get("shown");
            assertThat(group.coordinator().id()).isEqualTo(node);
            assertThat(group.members())
                    .singleElement()
                    .matches(it -> it.assignment().topicPartitions().contains(written));
        }
        assertThat(Stored.offsets(admin, "shown")).isEqualTo(1);

        var reset = new OffsetAndMetadata(offset(written, OffsetSpec.forTimestamp(0)));
        admin.alterConsumerGroupOffsets("shown", Map.of(written, reset)).all().get();
        assertThat(Stored.offsets(admin, "shown")).isZero();
        admin.deleteConsumerGroups(List.of("shown")).all().get();
    }

    /** The only partition of a new topic, with one record. */
    private TopicPartition written(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        try (var producer = broker.producer()) {
            producer.send(new ProducerRecord<>(topic, "value")).get();
        }
        return new TopicPartition(topic, 0);
    }

    private long offset(TopicPartition partition, OffsetSpec which) throws Exception {
        return admin.listOffsets(Map.of(partition, which))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private Config configs(ConfigResource.Type type, String name) throws Exception {
        var resource = new ConfigResource(type, name);
        var options = new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true);
        return admin.describeConfigs(List.of(resource), options).all().get().get(resource);
    }
}
