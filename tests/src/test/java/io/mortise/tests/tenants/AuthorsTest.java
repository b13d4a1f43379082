// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

/** Connectors, links and dead letter routes stop when their authors lose a right or are deleted. */
@Tag("system")
class AuthorsTest extends DenialFixture {
    private final Account root = new Account("root", "default");

    @BeforeAll
    void createAdministrator() {
        root.create(broker, "administrator");
    }

    /** Creates an operator, whose connector of the same name has copied a first message. */
    private Account copying(String name) throws Exception {
        Account user = new Account(name, "default").create(broker, "operator");
        command(0, "topic create in-" + name + " --partitions 1");
        command(0, "topic create out-" + name + " --partitions 1");
        String copy =
                ("{'name': '%s', 'plugin': 'connector-copy', 'topics': ['in-%1$s'], 'settings':"
                                + " {'output.topic': 'out-%1$s'}}")
                        .formatted(name);
        assertThat(call(user, 200, "POST", "/connectors", copy)).contains("\"author\":\"" + name);
        send(name, "before");
        await("/messages?topic=out-" + name, "before");
        return user;
    }

    private void send(String name, String value) throws Exception {
        call(
                root,
                200,
                "POST",
                "/messages",
                "{'topic': 'in-%s', 'value': '%s'}".formatted(name, value));
    }

    private void await(String path, String text) {
        Await.until(text + " in " + path, () -> get(root, path).contains(text));
    }

    private void assertRestartFails(String name, String cause) throws Exception {
        await("/connectors/" + name, cause);
        assertThat(call(root, 200, "POST", "/connectors/" + name + "/restart", ""))
                .contains("FAILED", cause);
    }

    private void assertStaysFailed(String name, String cause) throws Exception {
        await("/connectors/" + name, cause);
        send(name, "after");
        assertRestartFails(name, cause);
        assertThat(get(root, "/messages?topic=out-" + name)).doesNotContain("after");
    }

    @Test
    void aConnectorStopsWhileItsAuthorLacksARight() throws Exception {
        copying("eve");

        call(root, 200, "PUT", "/users/eve", "{'role': null}");
        assertStaysFailed("eve", "user 'eve', has lost a right");

        call(root, 200, "PUT", "/users/eve", "{'role': 'operator'}");
        await("/messages?topic=out-eve", "after");
    }

    @Test
    void aConnectorStopsAtTheDenialOfOneAddress() throws Exception {
        Account ida = copying("ida");

        command(0, "acl add --deny --user ida --operation read in-ida/secret");

        assertStaysFailed("ida", "may not read every message");
        call(ida, 403, "PATCH", "/connectors/ida", "{}");
    }

    @Test
    void theNextUserOfANameDoesNotInheritAConnector() throws Exception {
        Account tom = copying("tom");

        command(0, "user delete tom");
        await("/connectors/tom", "has been deleted");
        tom.create(broker, "operator");
        assertStaysFailed("tom", "user 'tom', has been deleted");

        command(0, "connector update tom --adopt");
        await("/messages?topic=out-tom", "after");
        assertThat(get(root, "/connectors/tom")).contains("\"author\":\"(owner)");
    }

    @Test
    void aLinkCopiesNoRecordTopicOrOffsetWhileItsAuthorLacksARight(@TempDir Path folder)
            throws Exception {
        Path plugin =
                Shipped.jars("connectors").stream()
                        .filter(
                                it ->
                                        it.toString().contains("mortise-connector-kafka-")
                                                && !it.toString().contains("kafka-connect"))
                        .findFirst()
                        .orElseThrow();
        command(0, "plugin install " + plugin);
        Account lea = new Account("lea", "default").create(broker, "operator");
        try (EmbeddedBroker source =
                        EmbeddedBroker.builder(folder)
                                .plugins("storage-segment", "protocol-kafka")
                                .start();
                Admin there =
                        Admin.create(
                                Map.of("bootstrap.servers", "127.0.0.1:" + source.port("kafka")));
                Admin here = Admin.create(root.kafka(broker, "PLAIN"))) {
            fill(source, "far-old", "before");
            call(
                    lea,
                    200,
                    "POST",
                    "/connectors",
                    "{'name': 'lea', 'plugin': 'connector-kafka', 'settings': {'type': 'link', 'bootstrap.servers': '127.0.0.1:%d', 'source.topics.pattern': 'far-.*', 'source.groups': 'billing'}}"
                            .formatted(source.port("kafka")));
            await("/topics", "far-old");
            await("/messages?topic=far-old", "before");

            call(root, 200, "PUT", "/users/lea", "{'role': null}");
            fill(source, "far-old", "after");
            fill(source, "far-new", "after");
            there.alterConsumerGroupOffsets(
                            "billing",
                            Map.of(new TopicPartition("far-old", 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();

            assertRestartFails("lea", "user 'lea', has lost a right");
            assertThat(get(root, "/messages?topic=far-old")).doesNotContain("after");
            assertThat(get(root, "/topics")).doesNotContain("far-new");
            assertThat(hasOffsets(here, "billing")).isFalse();

            call(root, 200, "PUT", "/users/lea", "{'role': 'operator'}");
            await("/topics", "far-new");
            await("/messages?topic=far-old", "after");
            Await.until("the group's offset", () -> hasOffsets(here, "billing"));

            command(0, "user delete lea");
            lea.create(broker, "operator");
            fill(source, "far-old", "orphaned");
            assertRestartFails("lea", "user 'lea', has been deleted");
            assertThat(get(root, "/messages?topic=far-old")).doesNotContain("orphaned");
        }
    }

    private static void fill(EmbeddedBroker source, String topic, String value) throws Exception {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", "127.0.0.1:" + source.port("kafka"));
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
        }
    }

    private static boolean hasOffsets(Admin admin, String group) {
        return !admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .isEmpty();
    }

    @Test
    void theNextUserOfANameDoesNotInheritADeadLetterRoute() throws Exception {
        Account boss = tenant("yard");
        Account ann = new Account("ann@yard", "yard").create(broker, "operator");
        try (Connection connection = ann.amqp(broker)) {
            connection
                    .createChannel()
                    .queueDeclare("relay", true, false, false, relayTo("amq.topic", "orders.late"));
        }
        try (var log = new CapturedLog();
                Device device = boss.mqtt(broker, "watch").subscribe("orders/#")) {
            try (Connection owner = boss.amqp(broker)) {
                publish(owner.createChannel(), "", "relay", "before");
            }
            assertThat(device.receiveUntil("before")).containsExactly("before");

            command(0, "user delete ann@yard --tenant yard");
            ann.create(broker, "operator");
            command(0, "plugin stop protocol-amqp");
            command(0, "plugin start protocol-amqp");
            try (Connection again = boss.amqp(broker)) {
                publish(again.createChannel(), "", "relay", "after");
            }

            Await.until(
                    "the warning", () -> log.text().contains("user 'ann@yard', has been deleted"));
            device.publish("orders/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("end");
        }
    }
}
