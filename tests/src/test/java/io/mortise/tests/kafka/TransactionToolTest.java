// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.TransactionClients.await;
import static io.mortise.tests.kafka.TransactionClients.send;
import static io.mortise.tests.kafka.TransactionWire.END_2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.login.QuickPasswords;
import io.netty.buffer.Unpooled;

import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.tools.TransactionsCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** {@code kafka-transactions.sh}, and the rules that hold for it and for producers. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionToolTest {
    private static final String USERS =
            """
            users:
              - name: root
                password: of-all
              - name: alice
                password: wonderland
            rules:
              - principal: User:root
                resource: all
                pattern: "*"
              - principal: User:alice
                pattern: hers
              - principal: User:alice
                resource: transaction
                patternType: prefix
                pattern: alice-
                operation: write
            """;

    private EmbeddedBroker broker;
    private TransactionClients root;
    private Path rootSettings;

    @BeforeAll
    void start(@TempDir Path home) throws Exception {
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(home.resolve("data"))
                                .config(QuickPasswords.CONFIG)
                                .plugins("protocol-kafka", "storage-segment", "auth-builtin")
                                .users(UsersFile.read("users.yaml", USERS)));
        root = login("root", "of-all");
        rootSettings =
                Files.write(
                        home.resolve("root.properties"),
                        sasl("root", "of-all").entrySet().stream().map(Object::toString).toList());
    }

    @AfterAll
    void stop() {
        root.close();
        broker.close();
    }

    private TransactionClients login(String user, String password) {
        return new TransactionClients("127.0.0.1:" + broker.port("kafka"), sasl(user, password));
    }

    private static Map<String, Object> sasl(String user, String password) {
        String jaas =
                "%s required username='%s' password='%s';"
                        .formatted(PlainLoginModule.class.getName(), user, password);
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                jaas);
    }

    /** What the tool prints for root. */
    private String tool(String line) {
        return new AdminTool(TransactionsCommand::main, root.bootstrap)
                .run("--command-config " + rootSettings + " " + line);
    }

    @Test
    void listsDescribesAndTerminates() throws Exception {
        root.create("shown", 1);
        try (var producer = root.transactional("shown")) {
            producer.beginTransaction();
            send(producer, "shown", 0, "open");
            long id = root.describe("shown").producerId();
            assertThat(tool("list")).containsPattern("shown \\d+ " + id + " Ongoing");
            assertThat(tool("list --transactional-id-pattern sh.wn")).contains("shown");
            assertThat(tool("list --transactional-id-pattern sh")).doesNotContain("shown");
            assertThat(tool("list --duration-filter 3600000")).doesNotContain("shown");
            assertThat(tool("describe --transactional-id shown"))
                    .contains("shown " + id + " 0 Ongoing 600000", "shown-0");
            assertThat(tool("describe-producers --topic shown --partition 0"))
                    .containsPattern(id + " 0 -1 0 \\d{13} 0");
            assertThat(tool("find-hanging --topic shown --max-transaction-timeout 0"))
                    .doesNotContain("shown");
            tool("forceTerminateTransaction --transactionalId shown");
            assertThat(root.committed("shown")).isEmpty();
            assertThatThrownBy(producer::commitTransaction)
                    .isInstanceOf(ProducerFencedException.class);
        }
        assertThatThrownBy(() -> root.describe("nobody"))
                .hasCauseInstanceOf(TransactionalIdNotFoundException.class);
        assertThatThrownBy(
                        () ->
                                root.admin
                                        .listTransactions(
                                                new ListTransactionsOptions()
                                                        .filterOnTransactionalIdPattern("("))
                                        .all()
                                        .get())
                .hasCauseInstanceOf(InvalidRegularExpression.class);
    }

    @Test
    void findsAndAbortsWhatHangs() throws Exception {
        root.create("hangs", 1);
        root.transactional("before").close(); // or its start would abort what follows
        var batch =
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE,
                        987_654,
                        (short) 3,
                        0,
                        new SimpleRecord("hanging".getBytes(UTF_8)));
        broker.broker()
                .topics()
                .find(TenantId.DEFAULT, "hangs")
                .partition(0)
                .append(
                        Unpooled.wrappedBuffer(batch.buffer()),
                        -1,
                        Partition.Origin.CLIENT,
                        AckLevel.DURABLE,
                        Runnable::run,
                        null);
        try (var producer = root.producer(Map.of())) {
            send(producer, "hangs", 0, "behind");
        }
        String find =
                "find-hanging --max-transaction-timeout 0 --broker-id "
                        + root.admin.describeCluster().controller().get().id();
        await("it is found", () -> tool(find).contains("hangs 0 987654 3"));
        var wrongEpoch =
                new AbortTransactionSpec(new TopicPartition("hangs", 0), 987_654, (short) 4, 0);
        assertThatThrownBy(() -> root.admin.abortTransaction(wrongEpoch).all().get())
                .hasCauseInstanceOf(InvalidProducerEpochException.class);
        tool("abort --topic hangs --partition 0 --start-offset 0");
        assertThat(root.committed("hangs")).containsExactly("behind");
        assertThat(tool(find)).doesNotContain("hangs");
    }

    @Test
    void anAbortOfWhatDoesNotHangEndsAllOfIt() throws Exception {
        root.create("alive", 2);
        try (var producer = root.transactional("alive")) {
            producer.beginTransaction();
            send(producer, "alive", 0, "here");
            send(producer, "alive", 1, "there");
            tool("abort --topic alive --partition 0 --start-offset 0");
            assertThatThrownBy(producer::commitTransaction)
                    .isInstanceOf(ProducerFencedException.class);
        }
        assertThat(root.committed("alive")).isEmpty();
    }

    @Test
    void rulesHoldForTransactionalIds() throws Exception {
        root.create("hers", 1);
        root.transactional("of-root").close();
        var partition = new TopicPartition("hers", 0);
        try (var alice = login("alice", "wonderland");
                var producer = alice.transactional("alice-1")) {
            assertThatThrownBy(() -> alice.transactional("of-root"))
                    .isInstanceOf(TransactionalIdAuthorizationException.class);
            assertThatThrownBy(() -> alice.describe("of-root"))
                    .hasCauseInstanceOf(TransactionalIdAuthorizationException.class);
            assertThat(alice.admin.listTransactions().all().get())
                    .extracting(TransactionListing::transactionalId)
                    .containsExactly("alice-1");
            producer.beginTransaction();
            send(producer, "hers", 0, "aborted");
            var abort =
                    new AbortTransactionSpec(
                            partition, alice.describe("alice-1").producerId(), (short) 0, 0);
            assertThatThrownBy(() -> alice.admin.abortTransaction(abort).all().get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            assertThatThrownBy(() -> alice.sendOffset(producer, "not-hers", partition, 1))
                    .isInstanceOf(GroupAuthorizationException.class);
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "hers", 0, "committed");
            producer.commitTransaction();
            TransactionDescription hers = alice.describe("alice-1");
            try (var stranger = new TransactionWire(broker.port("kafka"), "alice-1")) {
                assertThat(stranger.init(1000))
                        .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
                stranger.producerId = hers.producerId();
                stranger.epoch = (short) hers.producerEpoch();
                assertThat(stranger.addPartitions("hers", 0))
                        .containsOnly(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
                assertThat(stranger.end(END_2, false))
                        .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
            }
        }
        assertThat(root.committed("hers")).containsExactly("committed");
    }
}
