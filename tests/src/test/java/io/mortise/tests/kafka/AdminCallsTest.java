// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What Kafka's administration client asks of a broker about itself. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class AdminCallsTest {
    private static final int VALUE_BYTES = 100_000;

    private Path data;
    private KafkaBroker broker;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        data = directory;
        broker = new KafkaBroker(directory);
        admin = broker.admin();
        Map<String, String> inMemory = Map.of("storage.engine", "memory", "durability", "MEMORY");
        admin.createTopics(
                        List.of(
                                new NewTopic("kept", 2, (short) 1),
                                new NewTopic("passing", 1, (short) 1).configs(inMemory)))
                .all()
                .get();
        try (var producer = broker.producer()) {
            String value = "x".repeat(VALUE_BYTES);
            producer.send(new ProducerRecord<>("kept", 1, "k", value)).get();
            producer.send(new ProducerRecord<>("passing", 0, "k", value)).get();
        }
    }

    @AfterAll
    void stop() {
        admin.close();
        broker.close();
    }

    /** Clients such as aiokafka return the message to applications, which compare it with null. */
    @Test
    void aSuccessfulChangeHasNoErrorMessage() throws Exception {
        var creation = new CreateTopicsRequestData().setValidateOnly(true);
        creation.topics()
                .add(
                        new CreatableTopic()
                                .setName("new")
                                .setNumPartitions(1)
                                .setReplicationFactor((short) 1));
        byte topic = ConfigResource.Type.TOPIC.id();
        var replacement = new AlterConfigsRequestData().setValidateOnly(true);
        replacement
                .resources()
                .add(
                        new AlterConfigsRequestData.AlterConfigsResource()
                                .setResourceType(topic)
                                .setResourceName("kept"));
        var change = new IncrementalAlterConfigsRequestData().setValidateOnly(true);
        change.resources()
                .add(
                        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                                .setResourceType(topic)
                                .setResourceName("kept"));
        try (var wire = new TransactionWire(broker.broker().port("kafka"), "unused")) {
            for (ApiMessage request : List.<ApiMessage>of(creation, replacement, change)) {
                wire.ask(request, request.highestSupportedVersion());
                assertThat(wire.answer().data().toString())
                        .contains("errorCode=0, errorMessage=null");
            }
        }
    }

    @Test
    void eachEngineIsALogDirectoryWithItsPartitions() throws Exception {
        // A cluster's engines write a record after it is acknowledged.
        TransactionClients.await(
                "both records are written",
                () ->
                        directories().values().stream()
                                .allMatch(
                                        it ->
                                                sizes(it).values().stream()
                                                        .anyMatch(replica -> replica.size() > 0)));
        Map<String, LogDirDescription> directories = directories();
        assertThat(directories).containsOnlyKeys(directory("segment"), directory("memory"));
        LogDirDescription segment = directories.get(directory("segment"));
        assertThat(segment.error()).isNull();
        assertThat(sizes(segment)).containsOnlyKeys(kept(0), kept(1));
        assertThat(sizes(segment).get(kept(0)).size()).isZero();
        assertThat(sizes(segment).get(kept(1)).size())
                .isCloseTo(VALUE_BYTES, within((long) VALUE_BYTES / 10));
        assertThat(sizes(segment).get(kept(1)).offsetLag()).isZero();
        assertThat(sizes(segment).get(kept(1)).isFuture()).isFalse();
        assertThat(segment.totalBytes().getAsLong())
                .isEqualTo(Files.getFileStore(data).getTotalSpace());
        assertThat(segment.usableBytes().getAsLong())
                .isPositive()
                .isLessThanOrEqualTo(segment.totalBytes().getAsLong());
        LogDirDescription memory = directories.get(directory("memory"));
        assertThat(sizes(memory).get(new TopicPartition("passing", 0)).size())
                .isCloseTo(VALUE_BYTES, within((long) VALUE_BYTES / 10));
        assertThat(memory.totalBytes()).as("it keeps nothing on the disk").isEmpty();
    }

    @Test
    void onlyThePartitionsThatAreAskedForAreDescribed() throws Exception {
        var replica =
                new TopicPartitionReplica(
                        "kept", 1, admin.describeCluster().controller().get().id());
        assertThat(
                        admin.describeReplicaLogDirs(List.of(replica))
                                .all()
                                .get()
                                .get(replica)
                                .getCurrentReplicaLogDir())
                .isEqualTo(directory("segment"));
    }

    private String directory(String engine) {
        return data.toAbsolutePath().resolve("logs").resolve(engine).toString();
    }

    private Map<String, LogDirDescription> directories() throws Exception {
        int node = admin.describeCluster().nodes().get().iterator().next().id();
        return admin.describeLogDirs(List.of(node)).allDescriptions().get().get(node);
    }

    private static Map<TopicPartition, ReplicaInfo> sizes(LogDirDescription directory) {
        return directory.replicaInfos();
    }

    private static TopicPartition kept(int partition) {
        return new TopicPartition("kept", partition);
    }
}
