// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.connector.testing.KafkaContent;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Links a cluster to Apache Kafka over TLS and SCRAM, and kills both sides while a transactional
 * producer writes.
 */
@Tag("system")
@Tag("no-rerun")
final class LinkFaultsTest {
    private static final List<String> TOPICS = List.of("ledger", "customers", "trimmed");
    private static final int KEYS = 50;

    @TempDir private Path folder;

    private final AtomicBoolean stopping = new AtomicBoolean();
    private final AtomicInteger commits = new AtomicInteger();

    @Test
    void theCopyEqualsItsSourceAcrossKillsAndAFailover() throws Exception {
        int port = FreePorts.next();
        int relayed = FreePorts.next();
        try (var tls = new TlsCheck(relayed);
                var kafka = new ApacheKafka(port, configuration(port, relayed, tls.port()));
                var cluster = new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 2000");
                var threads = Executors.newSingleThreadExecutor()) {
            prepare(kafka);
            cluster.start();
            BrokerProcess first = cluster.node(cluster.awaitActive());
            assertThat(first.command("link", "create", "old", "--config", linkFile(tls)))
                    .contains("link 'old' is created");
            awaitEqual(kafka, cluster, "trimmed");
            assertThat(first.command("topic", "describe", "trimmed")).contains("link.owner");
            subscriberSeesNewRecords(kafka, first);

            Future<?> writer = threads.submit(() -> write(kafka.bootstrap()));
            try {
                awaitCommits(cluster, writer);
                int killed = cluster.awaitActive();
                cluster.kill(killed);
                cluster.awaitActive();
                awaitCommits(cluster, writer);
                cluster.restart(killed);
                kafka.killAndRestart();
                awaitCommits(cluster, writer);
                cluster.killAll();
                cluster.start();
                awaitCommits(cluster, writer);
            } finally {
                stopping.set(true);
            }
            writer.get();

            for (String topic : TOPICS) {
                awaitEqual(kafka, cluster, topic);
            }
            BrokerProcess active = cluster.node(cluster.awaitActive());
            assertThat(kcat(active.bootstrap()))
                    .hasSize(commits.get() * 10)
                    .isEqualTo(kcat(kafka.bootstrap()));
            groupResumesWhereItStopped(kafka, cluster, active);
            assertThat(active.command("link", "status", "old"))
                    .contains("RUNNING")
                    .containsPattern("trimmed +0 +101 +0")
                    .doesNotContain("problem");
            String export = active.command("link", "export", "old");
            verifyNamesAPlantedDifference(active);
            recordsReturnOnceAcrossKills(kafka, cluster, threads);
            active = cluster.node(cluster.awaitActive());
            assertThat(active.command("link", "delete", "old", "--force")).contains("writable");
            aTopicInMemoryIsNotLinked(cluster, active, linkFile(tls));
            rulesApply(export, active);
        }
    }

    private static void verifyNamesAPlantedDifference(BrokerProcess node) throws Exception {
        assertThat(node.command("link", "verify", "old"))
                .containsPattern("trimmed +41 +0 +0 +0")
                .contains("the copy equals its source");
        try (Admin admin =
                Admin.create(Map.<String, Object>of("bootstrap.servers", node.bootstrap()))) {
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition("trimmed", 0),
                                    RecordsToDelete.beforeOffset(61)))
                    .all()
                    .get();
        }
        assertThatThrownBy(() -> node.command("link", "verify", "old", "--topics", "trim*"))
                .hasMessageContaining(
                        "partition trimmed-0, offset 60: only the source has a record");
    }

    /** Moves the producer here, and kills both sides while its records are copied back. */
    private void recordsReturnOnceAcrossKills(
            ApacheKafka kafka, ClusterProcesses cluster, ExecutorService threads) throws Exception {
        try (Admin admin =
                Admin.create(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()))) {
            admin.createAcls(
                            List.of(
                                    acl("User:link", ResourceType.TOPIC, "*", AclOperation.WRITE),
                                    acl(
                                            "User:link",
                                            ResourceType.TRANSACTIONAL_ID,
                                            "*",
                                            AclOperation.WRITE),
                                    acl(
                                            "User:link",
                                            ResourceType.GROUP,
                                            "billing",
                                            AclOperation.READ)))
                    .all()
                    .get();
        }
        BrokerProcess first = cluster.node(cluster.awaitActive());
        assertThat(
                        first.command(
                                "link",
                                "promote",
                                "old",
                                "--topics",
                                "ledger,customers",
                                "--reverse"))
                .contains("topic 'ledger' is promoted, and copied back");
        stopping.set(false);
        Future<?> writer = threads.submit(() -> write(first.bootstrap()));
        try {
            awaitCopiedBack(kafka, cluster, writer);
            int killed = cluster.awaitActive();
            cluster.kill(killed);
            cluster.awaitActive();
            cluster.restart(killed);
            awaitCopiedBack(kafka, cluster, writer);
            kafka.killAndRestart();
            awaitCopiedBack(kafka, cluster, writer);
        } finally {
            stopping.set(true);
        }
        writer.get();

        BrokerProcess active = cluster.node(cluster.awaitActive());
        revertWithTheMovedGroup(kafka, active);
        assertThat(withoutOffsets(kafka.bootstrap()))
                .hasSize(commits.get() * 10)
                .isEqualTo(withoutOffsets(active.bootstrap()));
        assertThat(active.command("link", "status", "old")).containsPattern("ledger +REVERTED");
    }

    private static void revertWithTheMovedGroup(ApacheKafka kafka, BrokerProcess node)
            throws Exception {
        try (Admin admin =
                Admin.create(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()))) {
            assertThat(node.command("link", "revert", "old"))
                    .contains("'ledger' is back in the source");
            assertThat(
                            admin.listConsumerGroupOffsets("billing")
                                    .partitionsToOffsetAndMetadata()
                                    .get()
                                    .values())
                    .map(OffsetAndMetadata::offset)
                    .containsExactly(101L);
        }
    }

    private void awaitCopiedBack(ApacheKafka kafka, ClusterProcesses cluster, Future<?> writer)
            throws Exception {
        int wanted = (commits.get() + 5) * 10;
        cluster.await(
                wanted + " records in the source",
                () ->
                        writer.isDone()
                                || KafkaContent.of(kafka.bootstrap(), "ledger").size() > wanted);
        assertThat(writer).isNotDone();
    }

    private static List<String> withoutOffsets(String bootstrap) throws Exception {
        return ChildProcess.run(
                "kcat -b " + bootstrap + " -C -t ledger -e -q -f '%p %T %k %s\\n' | sort -s -k1,1");
    }

    private static void groupResumesWhereItStopped(
            ApacheKafka kafka, ClusterProcesses cluster, BrokerProcess node) throws Exception {
        try (Admin admin =
                Admin.create(Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()))) {
            admin.alterConsumerGroupOffsets(
                            "billing",
                            Map.of(new TopicPartition("trimmed", 0), new OffsetAndMetadata(99)))
                    .all()
                    .get();
        }
        cluster.await("the group's offsets", () -> syncs(node, "billing"));
        assertThat(syncs(node, "unknown")).isFalse();
        assertThat(ChildProcess.run("kcat -b " + node.bootstrap() + " -G billing -e -q trimmed"))
                .containsExactly("old 99", "open");
    }

    private static boolean syncs(BrokerProcess node, String group) {
        try {
            return node.command("link", "sync", "old", "--group", group)
                    .contains("has the offsets");
        } catch (IOException refused) {
            return false;
        }
    }

    private static void aTopicInMemoryIsNotLinked(
            ClusterProcesses cluster, BrokerProcess node, String file) throws Exception {
        node.command("topic", "delete", "trimmed", "--force");
        node.command(
                "topic",
                "create",
                "trimmed",
                "--partitions",
                "1",
                "--config",
                "storage.engine=memory",
                "--config",
                "durability=MEMORY");
        node.command("link", "create", "new", "--config", file, "--set", "source.topics=trimmed");
        cluster.await(
                "a warning",
                () -> status(node, "new").matches("(?s).*'trimmed' is not copied.*'memory'.*"));
        assertThatThrownBy(() -> node.command("link", "delete", "new"))
                .hasMessageContaining("--force");
    }

    private static String status(BrokerProcess node, String link) {
        try {
            return node.command("link", "status", link);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds a listener with SCRAM, which advertises the port of the relay that adds TLS. */
    private static String configuration(int port, int relayed, int advertised) {
        return """
        # Kafka forgets a start offset that it has not checkpointed before it is killed.
        log.initial.task.delay.ms=1000
        listeners=PLAINTEXT://127.0.0.1:%1$d,RELAYED://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%3$d
        advertised.listeners=PLAINTEXT://127.0.0.1:%1$d,RELAYED://localhost:%4$d
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,RELAYED:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
        controller.quorum.voters=1@127.0.0.1:%3$d
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        sasl.enabled.mechanisms=SCRAM-SHA-512
        listener.name.relayed.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
        transaction.state.log.num.partitions=1
        log.flush.start.offset.checkpoint.interval.ms=500
        log.cleaner.backoff.ms=200
        log.cleaner.dedupe.buffer.size=8388608
        """
                .formatted(port, relayed, FreePorts.next(), advertised);
    }

    private static void prepare(ApacheKafka kafka) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrap());
        try (Admin admin = Admin.create(config);
                var producer = producer(config)) {
            var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion("link", scram, "secret")))
                    .all()
                    .get();
            admin.createAcls(
                            List.of(
                                    acl("User:link", ResourceType.TOPIC, "*", AclOperation.READ),
                                    acl(
                                            "User:link",
                                            ResourceType.TOPIC,
                                            "*",
                                            AclOperation.DESCRIBE_CONFIGS),
                                    acl(
                                            "User:link",
                                            ResourceType.GROUP,
                                            "*",
                                            AclOperation.DESCRIBE),
                                    acl(
                                            "User:link",
                                            ResourceType.CLUSTER,
                                            "kafka-cluster",
                                            AclOperation.DESCRIBE),
                                    acl(
                                            "User:app",
                                            ResourceType.TRANSACTIONAL_ID,
                                            "pay",
                                            AclOperation.WRITE),
                                    acl(
                                            "Group:staff",
                                            ResourceType.TOPIC,
                                            "ledger",
                                            AclOperation.READ),
                                    new AclBinding(
                                            new ResourcePattern(
                                                    ResourceType.TOPIC,
                                                    "hr.",
                                                    PatternType.PREFIXED),
                                            new AccessControlEntry(
                                                    "User:*",
                                                    "*",
                                                    AclOperation.ALL,
                                                    AclPermissionType.DENY))))
                    .all()
                    .get();
            Map<String, String> compacted =
                    Map.of("cleanup.policy", "compact", "segment.ms", "500");
            admin.createTopics(
                            List.of(
                                    new NewTopic("ledger", 3, (short) 1),
                                    new NewTopic("customers", 1, (short) 1).configs(compacted),
                                    new NewTopic("trimmed", 1, (short) 1)))
                    .all()
                    .get();
            for (int i = 0; i < 100; i++) {
                producer.send(new ProducerRecord<>("trimmed", "k", "old " + i)).get();
            }
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition("trimmed", 0),
                                    RecordsToDelete.beforeOffset(60)))
                    .all()
                    .get();
        }
    }

    private static AclBinding acl(
            String principal, ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry(principal, "*", operation, AclPermissionType.ALLOW));
    }

    /** Applies an export, before which the link has granted nothing. */
    private void rulesApply(String export, BrokerProcess node) throws IOException {
        assertThat(export)
                .contains("SCRAM users, whose passwords Kafka does not reveal: link")
                .contains("Quotas: unknown")
                .containsPattern("# Not carried.*Group:staff");
        assertThat(node.command("acl", "list")).doesNotContain("User:link");
        node.command("apply", Files.writeString(folder.resolve("rules.yaml"), export).toString());
        assertThat(node.command("acl", "list").lines().filter(it -> it.contains("User:")))
                .hasSize(6)
                .anyMatch(it -> it.matches("(?i)(?=.*deny)(?=.*prefix)(?=.*hr[.]).*"))
                .anyMatch(it -> it.matches("(?i)(?=.*User:app)(?=.*transaction)(?=.*write).*"));
        assertThat(node.command("acl", "list")).doesNotContain("Group:staff");
    }

    private String linkFile(TlsCheck tls) throws IOException {
        String settings =
                """
                bootstrap.servers: localhost:%d
                security.protocol: SASL_SSL
                sasl.mechanism: SCRAM-SHA-512
                sasl.jaas.config: org.apache.kafka.common.security.scram.ScramLoginModule required username="link" password="secret";
                ssl.truststore.type: PEM
                ssl.truststore.location: %s
                source.topics: [ledger, customers, trimmed]
                source.groups: billing
                errors.retry.delay.max.ms: 1000
                """
                        .formatted(tls.port(), tls.certificate());
        return Files.writeString(folder.resolve("old.yaml"), settings).toString();
    }

    private static void subscriberSeesNewRecords(ApacheKafka kafka, BrokerProcess node)
            throws Exception {
        String subscribe = "stdbuf -oL mosquitto_sub -d -q 1 -t 'trimmed/#' -v -C 1 -p ";
        try (var subscriber = ChildProcess.bash(subscribe + node.mqttPort());
                var producer = producer(Map.of("bootstrap.servers", kafka.bootstrap()))) {
            subscriber.await("SUBACK");
            producer.send(new ProducerRecord<>("trimmed", "door", "open")).get();
            assertThat(subscriber.succeeds()).contains("trimmed/door open");
        }
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> config) {
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** Commits ten records to the ledger at a time, and aborts every third transaction. */
    private boolean write(String bootstrap) throws InterruptedException {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers", bootstrap,
                        "transactional.id", "writer",
                        "transaction.timeout.ms", 300_000,
                        "delivery.timeout.ms", 300_000,
                        "max.block.ms", 300_000);
        try (var producer = producer(config)) {
            producer.initTransactions();
            for (int round = 0; !stopping.get(); round++) {
                producer.beginTransaction();
                for (int i = 0; i < 10; i++) {
                    String key = "k" + (round * 10 + i) % KEYS;
                    var record = new ProducerRecord<>("ledger", key, round + "/" + i);
                    record.headers().add("round", new byte[] {(byte) round});
                    var _ = producer.send(record);
                    var _ = producer.send(new ProducerRecord<>("customers", key, record.value()));
                }
                producer.flush();
                if (round % 3 == 2) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    commits.incrementAndGet();
                }
                TimeUnit.MILLISECONDS.sleep(100);
            }
        }
        return true;
    }

    /** Waits until the link has copied records that are committed from now on. */
    private void awaitCommits(ClusterProcesses cluster, Future<?> writer) throws Exception {
        int wanted = (commits.get() + 5) * 10;
        cluster.await(
                wanted + " copied records",
                () -> writer.isDone() || read(cluster, "ledger").size() > wanted);
        assertThat(writer).isNotDone();
    }

    private static List<String> read(ClusterProcesses cluster, String topic)
            throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(500);
        return KafkaContent.of(cluster.node(cluster.awaitActive()).bootstrap(), topic);
    }

    /** The two sides compact at different times, so only each key's last record is compared. */
    private static void awaitEqual(ApacheKafka kafka, ClusterProcesses cluster, String topic)
            throws InterruptedException {
        Function<List<String>, List<String>> compared =
                lines -> topic.equals("customers") ? lastOfEachKey(lines) : lines;
        Supplier<List<String>> source =
                () -> compared.apply(KafkaContent.of(kafka.bootstrap(), topic));
        if (!cluster.holdsEventually(
                () -> compared.apply(read(cluster, topic)).equals(source.get()))) {
            assertThat(compared.apply(read(cluster, topic)))
                    .as(cluster.logs())
                    .isEqualTo(source.get());
        }
    }

    private static List<String> lastOfEachKey(List<String> lines) {
        Map<String, String> last = new TreeMap<>();
        lines.forEach(it -> last.put(it.contains("'") ? it.split("'", 3)[1] : "", it));
        return List.copyOf(last.values());
    }

    private static List<String> kcat(String bootstrap) throws Exception {
        return ChildProcess.run(
                "kcat -b " + bootstrap + " -C -t ledger -e -q -f '%p %o %T %k %s\\n' | sort -n");
    }
}
