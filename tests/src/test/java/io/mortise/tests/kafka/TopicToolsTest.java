// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.cluster.SingleNode;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.tools.ClientMetricsCommand;
import org.apache.kafka.tools.DeleteRecordsCommand;
import org.apache.kafka.tools.GetOffsetShell;
import org.apache.kafka.tools.LogDirsCommand;
import org.apache.kafka.tools.TopicCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Apache Kafka's tools for topics, their configs and their records. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class TopicToolsTest {
    private KafkaBroker broker;
    private AdminTool topics;
    private ConfigsScript script;
    private AdminTool configs;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new KafkaBroker(data);
        topics = tool(TopicCommand::main);
        script = new ConfigsScript();
        configs = tool(script);
    }

    @AfterAll
    void stop() throws Exception {
        script.close();
        broker.close();
    }

    private AdminTool tool(AdminTool.Main main) {
        return new AdminTool(main, broker.bootstrap());
    }

    @Test
    @SingleNode("It expects one broker or one replica")
    void aTopicIsCreatedDescribedGrownAndDeleted() {
        topics.run(
                "--create --topic orders --partitions 2 --replication-factor 1 --config"
                        + " compression.type=lz4 --config flush.ms=1000");
        topics.run("--create --topic orders --if-not-exists");
        assertThat(topics.refused("--create --topic orders")).contains("exists already");
        assertThat(topics.run("--list")).contains("orders");

        topics.run("--alter --topic orders --partitions 3");
        assertThat(topics.refused("--alter --topic orders --partitions 2"))
                .contains("has 3 partitions");
        assertThat(topics.run("--describe --topic orders"))
                .contains(
                        "PartitionCount: 3 ReplicationFactor: 1",
                        "compression.type=lz4",
                        "flush.ms=1000",
                        "Partition: 2 Leader: 0 Replicas: 0 Isr: 0");
        assertThat(topics.run("--describe --under-replicated-partitions")).isEmpty();
        assertThat(topics.run("--describe --unavailable-partitions")).isEmpty();

        topics.run("--delete --topic orders");
        assertThat(topics.run("--list")).doesNotContain("orders");
    }

    @Test
    @SingleNode("It expects one broker or one replica")
    void moreReplicasThanOneAreRefusedWithTheWayOut() {
        assertThat(topics.refused("--create --topic three --replication-factor 3"))
                .contains("a partition has one replica", "accept.any.replication.factor");
        assertThat(topics.refused("--create --topic far --replica-assignment 0:1"))
                .contains("only [0] is possible");
        topics.run("--create --topic near --replica-assignment 0,0");
    }

    @Test
    @SingleNode("It expects one broker or one replica")
    void anyReplicationFactorIsTakenAsOneWhereTheOperatorSaysSo(@TempDir Path data)
            throws Exception {
        try (var lenient =
                new KafkaBroker(
                        data, "plugins: {protocol-kafka: {accept.any.replication.factor: true}}")) {
            var tool = new AdminTool(TopicCommand::main, lenient.bootstrap());
            tool.run("--create --topic three --replication-factor 3");
            assertThat(tool.run("--describe --topic three")).contains("ReplicationFactor: 1");
        }
    }

    @Test
    void configsOfATopicAreSetShownAndDeleted() {
        topics.run("--create --topic tuned");
        configs.run("--alter --topic tuned --add-config cleanup.policy=[compact,delete]");
        configs.run("--alter --topic tuned --add-config retention.ms=1000,segment.ms=500");
        configs.run("--alter --topic tuned --delete-config segment.ms");

        assertThat(configs.run("--describe --topic tuned"))
                .contains("cleanup.policy=compact,delete", "retention.ms=1000")
                .doesNotContain("segment.ms");
        assertThat(configs.run("--describe --entity-type topics")).contains("retention.ms=1000");
        assertThat(configs.run("--describe --topic tuned --all")).contains("segment.ms=604800000");
        assertThat(configs.refused("--alter --topic tuned --add-config retention.ms=soon"))
                .contains("'retention.ms': value 'soon' is not allowed");
    }

    @Test
    void configsOfAGroupAreSetShownAndDeleted() {
        configs.run("--alter --group billing --add-config consumer.session.timeout.ms=50000");
        assertThat(configs.run("--describe --group billing"))
                .contains("consumer.session.timeout.ms=50000");
        assertThat(configs.run("--describe --entity-type groups")).contains("group billing");
        assertThat(
                        configs.refused(
                                "--alter --group billing --add-config"
                                        + " consumer.session.timeout.ms=6000"))
                .contains("consumer.session.timeout.ms must be in the range 45000 to 60000");

        configs.run("--alter --group billing --delete-config consumer.session.timeout.ms");
        assertThat(configs.run("--describe --entity-type groups")).doesNotContain("billing");
    }

    @Test
    void theBrokersConfigsAreShownAndNotSet() throws Exception {
        int id;
        try (var admin = broker.admin()) {
            id = admin.describeCluster().controller().get().id();
        }
        assertThat(configs.run("--describe --all --broker " + id)).contains("num.partitions=1");
        assertThat(configs.run("--describe --broker-defaults")).doesNotContain("=");
        assertThat(configs.refused("--alter --add-config log.retention.ms=1 --broker " + id))
                .contains("set retention.ms on a topic, or under topics.defaults in mortise.yaml");
        assertThat(configs.refused("--describe --broker-logger " + id))
                .contains("logging.properties");
    }

    @Test
    void clientsMetricsAreNotCollected() {
        AdminTool metrics = tool(ClientMetricsCommand::main);
        assertThat(metrics.run("--list")).isBlank();
        assertThat(metrics.refused("--alter --name all --interval 1000"))
                .contains("does not collect clients' metrics");
    }

    @Test
    @SingleNode("Kafka's admin client reaches only the active node")
    void offsetsAreFoundAndRecordsDeleted(@TempDir Path files) throws Exception {
        topics.run("--create --topic timed --partitions 1 --config retention.ms=-1");
        try (var producer = broker.producer()) {
            for (long time : new long[] {1_000, 4_000, 2_000, 3_000}) {
                producer.send(new ProducerRecord<>("timed", 0, time, "k", "v")).get();
            }
        }
        AdminTool offsets = tool(GetOffsetShell::main);
        assertThat(offsets.run("--topic timed")).contains("timed:0:4");
        assertThat(offsets.run("--topic timed --time max-timestamp")).contains("timed:0:1");
        assertThat(offsets.run("--topic timed --time 1001")).contains("timed:0:1");
        assertThat(offsets.run("--topic timed --time 4001")).isBlank();
        assertThat(tool(LogDirsCommand::main).run("--describe --topic-list timed"))
                .containsPattern("\"partition\":\"timed-0\",\"size\":[1-9]");

        Path plan = files.resolve("offsets.json");
        Files.writeString(
                plan,
                "{\"version\":1,\"partitions\":[{\"topic\":\"timed\",\"partition\":0,\"offset\":3}]}");
        assertThat(tool(DeleteRecordsCommand::main).run("--offset-json-file " + plan))
                .contains("partition: timed-0 low_watermark: 3");
        assertThat(offsets.run("--topic timed --time earliest")).contains("timed:0:3");
    }
}
