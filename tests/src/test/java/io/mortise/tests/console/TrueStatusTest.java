// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;

import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** The API, the commands, the metrics and the console state only what the broker knows. */
@Tag("system")
@Timeout(600)
class TrueStatusTest {
    private static final byte[] BODY = "1".getBytes(UTF_8);

    private static BrokerProcess broker;
    private static AdminClient api;
    private static Browser browser;

    @AutoClose private final RealClients clients = new RealClients(broker);

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        broker = new BrokerProcess(folder).start();
        api = new AdminClient(broker);
        broker.command("plugin", "install", "connector-file");
        broker.command("plugin", "install", "connector-kafka");
        browser = new Browser(broker);
        browser.step("logInByLink", Browser.token(broker.command("console")));
    }

    @AfterAll
    static void stop() throws Exception {
        try (BrokerProcess _ = broker;
                Browser _ = browser) {
            // Closes both, also if the start has failed.
        }
    }

    @Test
    void aGroupStuckOnTheFirstRecordOfAPartitionIsListedAndSkipsOnlyThatRecord() throws Exception {
        broker.command("topic", "create", "orders", "--partitions", "4");
        KafkaProducer<String, String> producer = clients.producer("shop");
        for (int i = 0; i < 20; i++) {
            producer.send(
                            new ProducerRecord<>(
                                    "orders", i % 4, null, i == 3 ? "poison" : "order " + i))
                    .get();
        }
        KafkaConsumer<String, String> consumer = subscribe("billing", "orders");
        until(
                "the stuck group",
                () -> {
                    commitExceptInPartition3(consumer);
                    return entry("group-stuck", "billing") != null;
                });
        assertThat(cause("group-stuck", "billing"))
                .contains("no progress at offset 0 of orders-3, with a lag of 5");
        assertThat(
                        api.metric(
                                "mortise_consumer_group_lag_records{group=\"billing\",tenant=\"default\"}"))
                .isEqualTo(5);

        producer.send(new ProducerRecord<>("orders", 3, null, "later")).get();
        consumer.close();
        until(
                "the entry without consumers",
                () ->
                        cause("group-stuck", "billing")
                                .contains("have left at offset 0 of orders-3, with a lag of 6"));
        browser.step("skipFirstRecord", "billing", "orders-3", "poison", 6);

        KafkaConsumer<String, String> restarted = subscribe("billing", "orders");
        List<String> values = new ArrayList<>();
        until(
                "the other records",
                () -> {
                    restarted.poll(Duration.ofMillis(100)).forEach(it -> values.add(it.value()));
                    return values.contains("later");
                });
        assertThat(values).containsExactly("order 7", "order 11", "order 15", "order 19", "later");
        restarted.commitSync();
        until("the end of the entry", () -> entry("group-stuck", "billing") == null);
    }

    private KafkaConsumer<String, String> subscribe(String group, String topic) {
        KafkaConsumer<String, String> consumer =
                clients.consumer(group, Map.of("enable.auto.commit", false));
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static void commitExceptInPartition3(KafkaConsumer<String, String> consumer) {
        for (ConsumerRecord<String, String> it : consumer.poll(Duration.ofMillis(100))) {
            if (it.partition() != 3) {
                consumer.commitSync(
                        Map.of(
                                new TopicPartition(it.topic(), it.partition()),
                                new OffsetAndMetadata(it.offset() + 1)));
            }
        }
    }

    @Test
    void theConsoleIsNotHealthyWithoutTheListOfWhatNeedsAttention() throws Exception {
        browser.step("attentionUnavailable");
    }

    @Test
    void aQueueThatHasStoppedGrowingIsNoLongerListed() throws Exception {
        broker.command("queue", "create", "unread");
        Channel publisher = clients.amqp("publisher");
        until(
                "the growing queue",
                () -> {
                    publish(publisher, "unread", 20);
                    return entry("queue-growing", "unread") != null;
                });

        // The last period has more arrivals than discards, so the broker never sees it shrink.
        publish(publisher, "unread", 100);
        publisher.waitForConfirmsOrDie();
        broker.command("queue", "purge", "unread", "--limit", "50");

        until("the end of the entry", () -> entry("queue-growing", "unread") == null);
    }

    @Test
    void eachFullQueueIsNamedForBothVersionsOfAmqp() throws Exception {
        Channel channel = clients.amqp("bounded");
        Map<String, Object> limit = Map.of("x-max-length", 1, "x-overflow", "reject-publish");
        for (String queue : List.of("full-091", "full-10", "full-tx")) {
            channel.queueDeclare(queue, true, false, false, limit);
            publish(channel, queue, 1);
        }
        channel.waitForConfirmsOrDie();
        var factory = new JmsConnectionFactory("amqp://127.0.0.1:" + broker.amqpPort());
        try (JMSContext jms = factory.createContext()) {
            until(
                    "both full queues",
                    () -> {
                        publish(channel, "full-091", 1);
                        Channel transacted = channel.getConnection().createChannel();
                        transacted.txSelect();
                        publish(transacted, "full-tx", 1);
                        assertThatThrownBy(transacted::txCommit).isInstanceOf(IOException.class);
                        assertThatThrownBy(
                                        () ->
                                                jms.createProducer()
                                                        .send(jms.createQueue("full-10"), "1"))
                                .isInstanceOf(JMSRuntimeException.class)
                                .hasMessageContaining("is full");
                        return entry("queue-full", "full-091") != null
                                && entry("queue-full", "full-10") != null
                                && entry("queue-full", "full-tx") != null;
                    });
        }

        assertThat(broker.command("status"))
                .contains("queue-full 'full-091'", "queue-full 'full-10'", "length limit")
                .doesNotContain("publisher-refused");
        browser.step("remediesAndAuditFitAPhone");
        browser.step("causeOf", "full-091", "First messages");
    }

    @Test
    void aReplayStopsAtTheLimitOfAPolicyThatTheQueueShows() throws Exception {
        Channel channel = clients.amqp("letters");
        channel.queueDeclare("pdead", true, false, false, Map.of());
        channel.queueDeclare(
                "pw",
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "pdead"));
        // The page shows fewer messages than precede the dead letters.
        publish(channel, "pdead", 60);
        publish(channel, "pw", 10);
        channel.waitForConfirmsOrDie();
        for (int i = 0; i < 10; i++) {
            channel.basicReject(
                    channel.basicGet("pw", false).getEnvelope().getDeliveryTag(), false);
        }
        until("the dead letters", () -> channel.messageCount("pdead") == 70);
        api.call(
                "PUT",
                "/topology/policies",
                Map.of("name", "short", "pattern", "^pw$", "definition", Map.of("max-length", 5)));
        publish(channel, "pw", 3);
        channel.waitForConfirmsOrDie();

        browser.step("replayIntoBoundedQueue", "pdead", "pw", 2);

        assertThat(channel.messageCount("pw")).isEqualTo(5);
        assertThat(channel.messageCount("pdead")).isEqualTo(68);
    }

    @Test
    void aDiscardTakesTheOldestMessagesWhateverTheirPriority() throws Exception {
        Channel channel = clients.amqp("priorities");
        channel.queueDeclare("urgent", true, false, false, Map.of("x-max-priority", 5));
        for (int i = 0; i < 10; i++) {
            var properties = new AMQP.BasicProperties.Builder().priority(i < 7 ? 0 : 5).build();
            channel.basicPublish("", "urgent", properties, Integer.toString(i).getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie();

        browser.step("discardMessages", "urgent", 3);

        assertThat(api.call("GET", "/queues/urgent/messages").findValuesAsText("value"))
                .containsExactlyInAnyOrder("3", "4", "5", "6", "7", "8", "9");
    }

    @Test
    void aPurgeAndAResetSpareWhatArrivesAfterTheirPreviews() throws Exception {
        broker.command("queue", "create", "purged");
        Channel channel = clients.amqp("late");
        publish(channel, "purged", 5);
        channel.waitForConfirmsOrDie();
        browser.step("previewPurge", "purged", 5);
        publish(channel, "purged", 2);
        channel.waitForConfirmsOrDie();
        browser.step("confirmPurge", 5);
        assertThat(channel.messageCount("purged")).isEqualTo(2);

        broker.command("topic", "create", "skipped", "--partitions", "1");
        broker.command("group", "create", "skipper", "--topic", "skipped", "--to", "earliest");
        Map<String, ?> message = Map.of("topic", "skipped", "value", "1");
        api.call("POST", "/messages", message);
        api.call("POST", "/messages", message);
        browser.step("previewResetToLatest", "skipper", 2);
        api.call("POST", "/messages", message);
        browser.step("confirmReset", 2, 1);
    }

    @Test
    void formsShowWhatIsRequiredAndListsKeepTheirChoices() throws Exception {
        clients.amqp("blank").queueDeclare(" ", true, false, false, Map.of());

        browser.step("formsShowWhatIsRequired");
        browser.step("listsKeepTheirChoices", "\\u0020");
    }

    private static void publish(Channel channel, String queue, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", queue, null, BODY);
        }
    }

    @Test
    void theLagAndGroupsOfALinkAreUnknownWithoutItsSource(@TempDir Path folder) throws Exception {
        String gauge = "mortise_connector_lag_records{connector=\"old\",task=\"0\"}";
        try (BrokerProcess source = new BrokerProcess(folder).start()) {
            source.command("topic", "create", "ledger", "--partitions", "1");
            new AdminClient(source)
                    .call("POST", "/messages", Map.of("topic", "ledger", "value", "1"));
            source.command("group", "create", "audit", "--topic", "ledger", "--to", "latest");
            broker.command(
                    "link",
                    "create",
                    "old",
                    "--set=bootstrap.servers=" + source.bootstrap(),
                    "--set=source.topics=ledger",
                    "--set=source.trusted=true",
                    "--set=source.groups=audit");
            Callable<Boolean> isCurrent =
                    () -> {
                        String status = broker.command("link", "status", "old");
                        return status.contains("FOLLOWING") && !status.contains("unknown");
                    };
            until("a current link", isCurrent);
            assertThat(api.metric(gauge)).isZero();

            source.suspend();
            try {
                until(
                        "unknown figures",
                        () -> {
                            JsonNode link = api.call("GET", "/connectors/old");
                            return link.at("/status/lag/0/staleSeconds").asInt() >= 20
                                    && !link.path("groupsKnown").asBoolean();
                        });
                assertThat(broker.command("link", "status", "old"))
                        .containsPattern("ledger +0 +1 +unknown \\(0, \\d+ s ago\\)")
                        .contains("LAST KNOWN STATE", "the state of the groups is unknown");
                assertThat(api.metric(gauge)).isNaN();
                browser.step("linkWithoutSource", "old", "audit");
            } finally {
                source.resume();
            }
            until("a current link again", isCurrent);

            broker.command("connector", "pause", "old");
            assertThat(broker.command("link", "status", "old"))
                    .contains("the lag is unknown", "the state of the groups is unknown");
            browser.step("pausedLink", "old");
        }
    }

    @Test
    void aConnectionTestNamesMissingTopics() throws Exception {
        broker.command("topic", "create", "present");
        assertThat(testFileSink("present,ordres"))
                .contains("reaches the other system", "warning: topic ordres does not exist");
        assertThat(testFileSink("present")).doesNotContain("warning");
        browser.step("testWithMissingTopic", "ordres");

        broker.command(
                "connector",
                "create",
                "query",
                "--plugin=connector-sql",
                "--topics=raedings",
                "--set=sql=SELECT * FROM input",
                "--set=output.topic=results");
        assertThat(broker.command("connector", "test", "query"))
                .contains("there is no other system", "warning: topic raedings does not exist")
                .doesNotContain("reaches");
        browser.step("testQuery", "query", "It would wait: topic raedings does not exist");
        broker.command("topic", "create", "raedings");
        browser.step("testQuery", "query", "there is no other system to reach");
    }

    private static String testFileSink(String topics) throws Exception {
        return broker.command(
                "connector",
                "test",
                "--plugin=connector-file",
                "--topics=" + topics,
                "--set=path=tested");
    }

    @Test
    void aHealthySinkIsStartingAndNeverRetrying() throws Exception {
        broker.command("topic", "create", "archived");
        Map<String, ?> sink =
                Map.of(
                        "name",
                        "archive",
                        "plugin",
                        "connector-file",
                        "topics",
                        List.of("archived"),
                        "settings",
                        Map.of("path", "archive"));
        Set<String> states = new HashSet<>();
        // A start may be over before the answer, so it is repeated until one has been seen.
        JsonNode row = api.call("POST", "/connectors", sink);
        for (int starts = 1; !states.containsAll(Set.of("STARTING", "RUNNING")); ) {
            states.add(row.at("/status/state").asText());
            assertThat(states).isSubsetOf("STARTING", "RUNNING");
            if (row.at("/status/state").asText().equals("RUNNING")) {
                assertThat(starts++).isLessThan(50);
                row = api.call("POST", "/connectors/archive/restart");
            } else {
                row = api.call("GET", "/connectors/archive");
            }
        }
    }

    private static @Nullable JsonNode entry(String kind, String name) {
        return api.call("GET", "/attention")
                .path("entries")
                .valueStream()
                .filter(it -> it.path("kind").asText().equals(kind))
                .filter(it -> it.path("name").asText().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static String cause(String kind, String name) {
        JsonNode entry = entry(kind, name);
        assertThat(entry).as("the entry %s '%s'", kind, name).isNotNull();
        return entry.path("cause").asText();
    }

    /** Repeats a step until it returns true. An incident takes about a minute to be listed. */
    private static void until(String what, Callable<Boolean> step) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (!step.call()) {
            assertThat(deadline - System.nanoTime()).as("the time left for %s", what).isPositive();
            TimeUnit.MILLISECONDS.sleep(300);
        }
    }
}
