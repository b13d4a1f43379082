// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** Checks links from Apache Kafka, and the commands that the findings stop. */
@Tag("system")
class KafkaLinkCheckTest extends LinkFixture {
    @Test
    void aForgottenGroupStopsThePromotionUntilItIsAccepted() throws Exception {
        create("claims", 1, Map.of());
        write("claims", 100);
        commit(source, "claims-billing", "claims", 100);
        commit(source, "claims-nightly", "claims", 40);
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "claims", ", \"source.groups\": \"claims-billing\"");
            awaitEqual(broker, "claims");

            assertThat(check(broker)).containsExactly("GROUP_NOT_LINKED claims claims-nightly");
            assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                    .hasMessageContaining("group 'claims-nightly' reads topic 'claims'");
            assertThatThrownBy(() -> broker.request("DELETE", "/connectors/old", null))
                    .hasMessageContaining("claims-nightly");
            sync(broker, "claims-billing");

            String confirmation =
                    "{'bounds': %s}"
                            .formatted(
                                    broker.request(
                                                    "POST",
                                                    "/connectors/old/promote",
                                                    "{\"preview\": true}")
                                            .at("/loss/bounds"));
            commit(source, "claims-late", "claims", 1);
            assertThatThrownBy(() -> complete(broker, "promote", confirmation))
                    .hasMessageContaining("claims-late");
            source.deleteConsumerGroups(List.of("claims-late")).all().get();
            assertThat(complete(broker, "promote", confirmation).path("notes").toString())
                    .contains("claims-nightly");
        }
    }

    @Test
    void recordsBehindAnOpenTransactionCountAsLag() throws Exception {
        create("ledger", 1, Map.of());
        write("ledger", 10);
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                var stuck = producer(kafka.bootstrap(), Map.of("transactional.id", "stuck"))) {
            stuck.initTransactions();
            stuck.beginTransaction();
            send(stuck, "ledger", 1);
            write("ledger", 500);
            link(broker, "ledger", "");

            ConnectorBroker.await(
                    () -> broker.status("old").at("/lag/0/lag").asLong() == 501,
                    () -> "the lag omits the records behind the transaction");
            assertThat(check(broker)).containsExactly("OPEN_TRANSACTION ledger");
            assertThatThrownBy(() -> broker.request("DELETE", "/connectors/old", null))
                    .hasMessageContaining("holds up 501 offsets");

            stuck.commitTransaction();
            awaitEqual(broker, "ledger");
            assertThat(check(broker)).isEmpty();
            broker.request("DELETE", "/connectors/old", null);
        }
    }

    @Test
    void aSyncFailsOnlyForTheFindingsOfItsGroups() throws Exception {
        for (String topic : List.of("trips", "fares", "tips")) {
            create(topic, 1, Map.of());
            write(topic, 100);
            commit(source, "rides-" + topic, topic, 10);
            commit(source, "rides-" + topic, "trips", 10);
        }
        var text = new StringDeserializer();
        Map<String, Object> config =
                Map.of("bootstrap.servers", kafka.bootstrap(), "group.id", "rides-trips");
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            link(broker, "trips|tips", ", \"source.groups\": \"rides-*\"");
            awaitEqual(broker, "trips");
            awaitEqual(broker, "tips");

            assertThatThrownBy(() -> sync(broker, "rides-fares"))
                    .hasMessageContaining("also reads topic 'fares'");
            assertThatThrownBy(() -> sync(broker, "rides-typo"))
                    .hasMessageContaining("has no offsets in linked topics");
            source.deleteConsumerGroups(List.of("rides-fares")).all().get();
            try (var member = new KafkaConsumer<>(config, text, text)) {
                member.subscribe(List.of("trips"));
                assertThat(member.poll(Duration.ofSeconds(60))).isNotEmpty();
                assertThatThrownBy(() -> sync(broker, "rides-trips"))
                        .hasMessageContaining("still has members in the source");
                assertThat(broker.request("POST", "/connectors/old/promote", "{}").toString())
                        .contains("\"done\":false", "'rides-trips' still has members");
                sync(broker, "rides-tips");
                complete(broker, "promote", "{'topics': ['tips'], 'reverse': true}");
            }
            broker.awaitState("old", "RUNNING");
            sync(broker, "rides-trips");

            commit(source, "rides-tips", "tips", 100);
            assertThatThrownBy(() -> sync(broker, "rides-tips"))
                    .hasMessageContaining("offset 100 of the promoted partition tips-0");
        }
    }

    @Test
    void aSelectedTopicWithoutACopyFailsTheVerificationAndThePromotion() throws Exception {
        for (String topic : List.of("shop_orders", "shop_payments")) {
            create(topic, 1, Map.of());
            write(topic, 10);
        }
        allow("partial", ResourceType.TOPIC, "shop_", AclOperation.READ);
        allow("partial", ResourceType.TOPIC, "shop_orders", AclOperation.DESCRIBE_CONFIGS);
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            linkAs(broker, "partial", "shop_orders,shop_payments,shop_tpyo", "");
            awaitEqual(broker, "shop_orders");

            assertThat(verify(broker).toString())
                    .contains("DIFFERENT", "'shop_payments' is not copied", "no topic 'shop_tpyo'");
            assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                    .hasMessageContaining("needs DescribeConfigs")
                    .hasMessageContaining("no topic 'shop_tpyo'");
            complete(broker, "promote", "{'topics': ['shop_orders']}");
        }
    }

    @Test
    void theRightsForTheWayBackAreCheckedBeforeThePromotion() throws Exception {
        createReadable("reader", "stock", "stock-report", 5);
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            linkAs(broker, "reader", "stock", "stock-report");
            awaitEqual(broker, "stock");

            assertThatThrownBy(() -> complete(broker, "promote", "{'reverse': true}"))
                    .hasMessageContaining("Write on topic 'stock'")
                    .hasMessageContaining("Write on the transactional ids")
                    .hasMessageContaining("Read on group 'stock-report'");
            assertThatThrownBy(() -> broker.produce("stock", "k", "v"))
                    .hasMessageContaining("read-only");
            complete(broker, "promote", "{}");
            assertThatThrownBy(() -> complete(broker, "revert", "{}"))
                    .hasMessageContaining("Write on topic 'stock'");
            broker.produce("stock", "k", "still writable");

            allow("reader", ResourceType.TOPIC, "stock", AclOperation.WRITE);
            allow("reader", ResourceType.TRANSACTIONAL_ID, "mortise-old@", AclOperation.WRITE);
            ConnectorBroker.await(() -> check(broker).isEmpty(), () -> "rights are missing");
            complete(broker, "revert", "{}");
        }
    }

    @Test
    void aForbiddenGroupOrARefusedLoginStopsNothingElse() throws Exception {
        createReadable("narrow", "visits", "visits-billing", 7);
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                Admin local = admin(broker.bootstrap())) {
            linkAs(broker, "narrow", "visits", "visits-billing,visits-audit");
            awaitEqual(broker, "visits");

            sync(broker, "visits-billing");
            assertThat(committed(local, "visits-billing", "visits").offset()).isEqualTo(7);
            awaitWarning(broker, "group 'visits-audit' does not follow");
            assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                    .hasMessageContaining("group 'visits-audit' may not be described");

            setPassword("narrow", "another");
            Await.until("the end of the old password", () -> refusesLogin("narrow"));
            broker.request("POST", "/connectors/old/restart", null);
            ConnectorBroker.await(
                    () -> broker.status("old").toString().contains("uthentication"),
                    () -> "the login is not refused");
            setPassword("narrow", "secret");
            write("visits", 10);
            awaitEqual(broker, "visits");
        }
    }

    @Test
    void aTopicWithoutALeaderStopsOnlyItself() throws Exception {
        create("node.healthy", 1, Map.of());
        commit(source, "places-the-offsets-on-node-1", "node.healthy", 0);
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            try (var _ = startSecondNode()) {
                source.createTopics(List.of(new NewTopic("node.lost", Map.of(0, List.of(2)))))
                        .all()
                        .get();
                write("node.lost", 10);
                link(broker, "node[.].*", "");
                awaitEqual(broker, "node.lost");
            }

            awaitWarning(broker, "'node.lost' is not copied while its partition 0 has no leader");
            write("node.healthy", 10);
            assertThat(awaitEqual(broker, "node.healthy")).hasSize(1 + 10);
            assertThat(check(broker)).contains("TOPIC_UNREADABLE node.lost");
            assertThat(broker.status("old").path("lag"))
                    .filteredOn(it -> it.has("staleSeconds"))
                    .map(it -> it.path("topic").asText())
                    .containsExactly("node.lost");
        }
    }

    @Test
    void anOversizedBatchStopsOnlyItsPartition() throws Exception {
        create("huge.video", 1, Map.of("max.message.bytes", "50000000"));
        create("huge.clicks", 1, Map.of());
        Map<String, Object> large =
                Map.of("max.request.size", 50_000_000, "buffer.memory", 50_000_000);
        try (var broker = ConnectorBroker.start(data, PLUGIN);
                var producer = producer(kafka.bootstrap(), large)) {
            producer.send(new ProducerRecord<>("huge.video", "x".repeat(35_000_000))).get();
            link(broker, "huge[.].*", "");

            awaitWarning(broker, "partition huge.video-0 is stopped at offset 0");
            write("huge.clicks", 10);
            assertThat(awaitEqual(broker, "huge.clicks")).hasSize(1 + 10);
            assertThat(check(broker)).contains("LAG huge.video");
        }
    }

    @Test
    void aMortiseSourceIsRefusedOnlyForTheTopicsThatHaveDelayedMessages(@TempDir Path other)
            throws Exception {
        try (var first = ConnectorBroker.start(other, PLUGIN);
                var broker = ConnectorBroker.start(data, PLUGIN);
                var producer = producer(first.bootstrap(), Map.of())) {
            var delayed = new ProducerRecord<>("later", "k", "v");
            delayed.headers().add("mortise-delay-ms", "3600000".getBytes(UTF_8));
            producer.send(delayed).get();
            producer.send(new ProducerRecord<>("now", "k", "v")).get();
            broker.connector(
                    "old",
                    PLUGIN,
                    "",
                    settings("now|later", "").replace(kafka.bootstrap(), first.bootstrap()));

            ConnectorBroker.await(
                    () -> check(broker).equals(List.of("DELAYED_MESSAGES later")),
                    () -> "the findings differ");
            assertThatThrownBy(() -> complete(broker, "promote", "{}"))
                    .hasMessageContaining("still wait in the source: 1");
            complete(broker, "promote", "{'topics': ['now']}");
        }
    }

    /** Creates a topic of ten records and a group, which a user may copy. */
    private static void createReadable(String user, String topic, String group, long offset)
            throws Exception {
        create(topic, 1, Map.of());
        write(topic, 10);
        commit(source, group, topic, offset);
        allow(user, ResourceType.TOPIC, topic, AclOperation.READ);
        allow(user, ResourceType.TOPIC, topic, AclOperation.DESCRIBE_CONFIGS);
        allow(user, ResourceType.GROUP, group, AclOperation.DESCRIBE);
    }

    /** Returns the kind, topic and group of each finding. */
    private static List<String> check(ConnectorBroker broker) throws Exception {
        return broker.request("POST", "/connectors/old/check", null)
                .path("findings")
                .valueStream()
                .map(
                        it ->
                                String.join(
                                                " ",
                                                it.path("kind").asText(),
                                                it.path("topic").asText(),
                                                it.path("group").asText())
                                        .strip())
                .toList();
    }

    private static void sync(ConnectorBroker broker, String group) throws Exception {
        broker.request("POST", "/connectors/old/sync", "{\"groups\": [\"" + group + "\"]}");
    }

    private static void linkAs(ConnectorBroker broker, String user, String topics, String groups)
            throws Exception {
        setPassword(user, "secret");
        broker.connector(
                "old",
                PLUGIN,
                "",
                """
                {"type": "link", "bootstrap.servers": "%s", "source.topics": "%s",
                 "source.groups": "%s", "security.protocol": "SASL_PLAINTEXT",
                 "sasl.mechanism": "SCRAM-SHA-256", "sasl.jaas.config": "%s"}
                """
                        .formatted(secured, topics, groups, jaas(user)));
    }

    private static boolean refusesLogin(String user) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        secured,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "SCRAM-SHA-256",
                        "sasl.jaas.config",
                        jaas(user));
        try (Admin admin = Admin.create(config)) {
            admin.listTopics().names().get();
            return false;
        } catch (ExecutionException e) {
            return e.getCause() instanceof SaslAuthenticationException;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static String jaas(String user) {
        return "%s required username='%s' password='secret';"
                .formatted(ScramLoginModule.class.getName(), user);
    }

    private static void setPassword(String user, String password) throws Exception {
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        source.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(user, scram, password)))
                .all()
                .get();
    }

    private static void allow(String user, ResourceType type, String prefix, AclOperation operation)
            throws Exception {
        var binding =
                new AclBinding(
                        new ResourcePattern(type, prefix, PatternType.PREFIXED),
                        new AccessControlEntry(
                                "User:" + user, "*", operation, AclPermissionType.ALLOW));
        source.createAcls(List.of(binding)).all().get();
    }
}
