// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;
import static io.mortise.tests.api.LiveApi.json;
import static io.mortise.tests.api.LiveApi.poll;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Resetting and deleting the groups of Kafka's consumers. */
@Timeout(120)
class GroupsTest {
    @TempDir private static Path data;
    private static LiveApi api;

    @BeforeAll
    static void start() throws Exception {
        api = new LiveApi(data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aGroupIsChangedOnlyWithoutMembers(String protocol) throws Exception {
        String name = "of-" + protocol;
        String path = "/groups/" + name;
        topicOfThree(name);
        try (var consumer = api.kafka(name, protocol)) {
            consumer.subscribe(List.of(name));
            poll(consumer, 3);
            consumer.commitSync(Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(3)));

            assertThat(api.refused(409, "POST", path + "/reset", "{'to': 'earliest'}"))
                    .contains("stop its consumers");
            api.refused(409, "DELETE", path, "");
            assertThat(api.command(0, "group", "reset", name, "--to", "earliest", "--dry-run"))
                    .containsPattern(name + " +0 +3 +0 +3\n");
        }
        assertThat(
                        api.await(path, it -> it.path("members").isEmpty())
                                .at("/positions/0/offset")
                                .asInt())
                .isEqualTo(3);

        assertThat(
                        api.command(
                                0,
                                "group",
                                "reset",
                                name,
                                "--to",
                                "1",
                                "--topic",
                                name,
                                "--partition",
                                "0"))
                .contains("is reset");

        assertThat(api.get(path).path("lag").asInt()).isEqualTo(2);
        try (var consumer = api.kafka(name, protocol)) {
            consumer.subscribe(List.of(name));
            assertThat(poll(consumer, 2)).containsExactly("b", "c");
        }
        api.await(path, it -> it.path("members").isEmpty());
        assertThat(api.command(0, "group", "list")).containsPattern(name + " .* kafka\n");
        api.command(1, "group", "delete", name, "--protocol", "rocketmq");
        api.command(0, "group", "describe", name, "--protocol", "kafka");
        api.command(0, "group", "delete", name);
        api.refused(404, "GET", path, "");
    }

    @Test
    void aPartitionWithoutACommitCountsTowardsTheLagAndTheLoss() throws Exception {
        topicOfThree("partly");
        api.post("/groups/partly/create", "{'to': 'latest', 'topic': 'partly', 'partition': 1}");

        JsonNode group = api.get("/groups/partly");
        assertThat(group.path("lag").asInt()).isEqualTo(3);
        assertThat(group.path("lagKnown").asBoolean()).isTrue();
        assertThat(column(group.path("positions"), "partition")).containsExactly("1");
        assertThat(group.at("/uncommitted/0"))
                .isEqualTo(
                        json(
                                """
                                {'topic': 'partly', 'partition': 0, 'offset': 0,
                                 'end': 3, 'lag': 3, 'lagKnown': true, 'stalled': false}\
                                """));
        assertThat(api.command(0, "group", "describe", "partly"))
                .containsPattern("partly +0 +none +3 +3\n");
        assertThat(
                        api.post("/groups/partly/reset", "{'to': 'latest', 'preview': true}")
                                .at("/loss/count")
                                .asInt())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"latest, 3, 0", "earliest, 0, 3"})
    void theLagWithoutACommitCountsFromWhereTheConsumerBegan(String reset, int start, int lag)
            throws Exception {
        String name = "began-" + reset;
        topicOfThree(name);
        api.post(
                "/groups/" + name + "/create",
                "{'to': 'latest', 'topic': '" + name + "', 'partition': 1}");
        try (var consumer = api.kafka(name, "classic", reset)) {
            consumer.subscribe(List.of(name));
            Await.until(
                    "the start",
                    () -> {
                        consumer.poll(Duration.ofMillis(50));
                        return !consumer.assignment().isEmpty()
                                && api.get("/groups/" + name).path("lagKnown").asBoolean();
                    });

            // Neither prefetching nor measuring its lag moves the start.
            consumer.committed(consumer.assignment());
            consumer.endOffsets(consumer.assignment());
            consumer.poll(Duration.ofMillis(200));
        }

        JsonNode group = api.get("/groups/" + name);
        assertThat(group.at("/uncommitted/0/offset").asInt()).isEqualTo(start);
        assertThat(group.path("lag").asInt(-1)).isEqualTo(lag);
    }

    @Test
    void theLagIsUnknownWhereAMemberReadsFromAnUnknownOffset() throws Exception {
        topicOfThree("seeking");
        api.post("/groups/seeking/create", "{'to': 'latest', 'topic': 'seeking', 'partition': 1}");
        try (var consumer = api.kafka("seeking", "classic")) {
            consumer.subscribe(
                    List.of("seeking"),
                    new ConsumerRebalanceListener() {
                        @Override
                        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                            consumer.seek(new TopicPartition("seeking", 0), 2);
                        }

                        @Override
                        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
                    });
            poll(consumer, 1);

            assertThat(api.get("/groups/seeking").path("lagKnown").asBoolean(true)).isFalse();
            assertThat(api.command(0, "group", "describe", "seeking"))
                    .containsPattern("seeking +0 +none +3 +unknown\n");
            api.await(
                    "/groups/seeking/history",
                    it -> it.findValuesAsText("sizeKnown").contains("false"));
        }
    }

    @Test
    void aCreationNeverOverwritesTheFirstCommitOfAConsumer() throws Exception {
        topicOfThree("raced");
        var partition = new TopicPartition("raced", 0);
        for (int round = 0; round < 20; round++) {
            String name = "raced" + round;
            try (var consumer = api.kafka(name, "classic")) {
                consumer.committed(Set.of(partition)); // Connects to the coordinator.
                var creation =
                        CompletableFuture.runAsync(
                                () ->
                                        api.post(
                                                "/groups/" + name + "/create",
                                                "{'to': 'latest', 'topic': 'raced'}"),
                                Thread::startVirtualThread);
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(1)));

                assertThat(
                                creation.handle(
                                                (_, refusal) ->
                                                        refusal == null
                                                                ? "created"
                                                                : refusal.getMessage())
                                        .get())
                        .containsAnyOf("created", "RESOURCE_EXISTS");
                assertThat(consumer.committed(Set.of(partition)))
                        .containsEntry(partition, new OffsetAndMetadata(1));
            }
        }
    }

    @Test
    void theLagOfAGroupThatNeverCommitsIsUnknown() throws Exception {
        topicOfThree("silent");
        try (var consumer = api.kafka("silent", "classic")) {
            consumer.subscribe(List.of("silent"));
            poll(consumer, 3);

            assertThat(api.get("/groups/silent").path("lagKnown").asBoolean(true)).isFalse();
            assertThat(api.command(0, "group", "list"))
                    .containsPattern("silent .* unknown +kafka\n");
            Await.until(
                    "the metric",
                    () ->
                            api.broker()
                                    .administration()
                                    .metrics()
                                    .contains(
                                            "mortise_consumer_group_lag_records{group=\"silent\",tenant=\"default\"}"
                                                + " NaN"));
        }
    }

    @Test
    void aResetToNextSkipsOneRecordEvenIfItIsConfirmedTwice() throws Exception {
        topicOfThree("poison");
        api.post("/groups/poison/create", "{'to': 'earliest', 'topic': 'poison'}");
        String reset = "/groups/poison/reset";
        String next = "{'to': 'next', 'topic': 'poison', 'partition': 0, ";
        assertThat(api.refused(400, "POST", reset, "{'to': 'next'}")).contains("'partition'");
        assertThat(
                        api.refused(
                                400,
                                "POST",
                                reset,
                                "{'to': 'next', 'topic': 'poison', 'partition': 1}"))
                .contains("no record to skip");

        JsonNode loss = api.post(reset, next + "'preview': true}").path("loss");
        assertThat(loss.path("count").asInt()).isOne();
        String confirmation = next + "'bounds': " + loss.path("bounds") + "}";
        assertThat(api.post(reset, confirmation).at("/loss/count").asInt()).isOne();
        assertThat(api.post(reset, confirmation).at("/loss/count").asInt(-1)).isZero();
        api.command(0, "group", "reset", "poison", "--to=next", "--topic=poison", "--partition=0");

        try (var consumer = api.kafka("poison", "classic")) {
            consumer.subscribe(List.of("poison"));
            assertThat(poll(consumer, 1)).containsExactly("c");
        }
    }

    @Test
    void targetsOutsideTheLogBecomeItsEnds() throws Exception {
        topicOfThree("ends");
        try (var consumer = api.kafka("ends", "classic")) {
            consumer.commitSync(Map.of(new TopicPartition("ends", 0), new OffsetAndMetadata(1)));
        }
        long last = api.get("/topics/ends").path("lastTimestamp").asLong();

        assertThat(preview("'to': 'offset', 'offset': 99")).containsExactly("3");
        assertThat(preview("'to': 'time', 'timestamp': 0")).containsExactly("0");
        assertThat(preview("'to': 'time', 'timestamp': " + (last + 1))).containsExactly("3");
        assertThat(preview("'to': 'earliest', 'offset': null")).containsExactly("0");
        assertThat(
                        api.post("/groups/ends/reset", "{'to': 'latest', 'topic': 'ends'}")
                                .path("positions"))
                .isEqualTo(
                        json(
                                """
                                [{'topic': 'ends', 'partition': 0, 'from': 1, 'to': 3, 'lag': 0},
                                 {'topic': 'ends', 'partition': 1, 'from': null, 'to': 0, 'lag': 0}]\
                                """));
        assertThat(api.command(0, "group", "reset", "ends", "--to", "1h"))
                .containsPattern("ends +0 +3 +0 +3\n");

        String reset = "/groups/ends/reset";
        assertThat(api.refused(400, "POST", reset, "{}")).contains("'to' is missing");
        assertThat(api.refused(400, "POST", reset, "{'to': 'time'}")).contains("needs 'timestamp'");
        assertThat(api.refused(400, "POST", reset, "{'to': 'latest', 'offset': 1}"))
                .contains("'offset' is allowed only with");
        assertThat(api.refused(400, "POST", reset, "{'to': 'latest', 'partition': 0}"))
                .contains("needs a 'topic'");
        assertThat(
                        api.refused(
                                400,
                                "POST",
                                reset,
                                "{'to': 'latest', 'topic': 'ends', 'partition': 2}"))
                .contains("no partition 2");
        assertThat(api.refused(400, "POST", reset, "{'to': 'latest', 'previw': true}"))
                .contains("'preview'");
        api.refused(404, "POST", reset, "{'to': 'latest', 'topic': 'absent'}");
        api.refused(404, "POST", "/groups/absent/reset", "{'to': 'latest'}");
        assertThat(column(api.get("/groups?search=END").path("groups"), "lag"))
                .containsExactly("3");
    }

    @Test
    void confirmedResetSetsThePositionsOfItsPreview() {
        topicOfThree("shown");
        String reset = "/groups/shown/reset";
        api.post("/groups/shown/create", "{'to': 'offset', 'offset': 1, 'topic': 'shown'}");
        String confirmation =
                "{'to': 'latest', 'bounds': %s}"
                        .formatted(
                                api.post(reset, "{'to': 'latest', 'preview': true}")
                                        .at("/loss/bounds"));
        api.post("/messages", "{'topic': 'shown', 'partition': 0, 'value': 'unseen'}");

        assertThat(column(api.post(reset, confirmation).path("positions"), "to"))
                .containsExactly("3", "0");
        assertThat(api.get("/groups/shown").at("/positions/0/offset").asInt()).isEqualTo(3);

        api.post(reset, "{'to': 'earliest'}");
        assertThat(api.refused(409, "POST", reset, confirmation)).contains("preview again");
    }

    private static List<String> preview(String members) {
        return column(
                api.post("/groups/ends/reset", "{'preview': true, " + members + "}")
                        .path("positions"),
                "to");
    }

    /** Two partitions, of which the second is empty. */
    private static void topicOfThree(String name) {
        api.post("/topics", "{'name': '" + name + "', 'partitions': 2}");
        for (String value : List.of("a", "b", "c")) {
            api.post(
                    "/messages",
                    "{'topic': '%s', 'partition': 0, 'value': '%s'}".formatted(name, value));
        }
    }

    @Test
    void aGroupIsCreatedAtAPositionAndForgetsOneTopic() throws Exception {
        topicOfThree("kept");
        topicOfThree("dropped");
        api.command(0, "group", "create", "late", "--topic", "kept", "--to", "2", "--dry-run");
        api.refused(404, "GET", "/groups/late", "");

        api.command(0, "group", "create", "late", "--topic", "kept", "--to", "2");
        api.refused(409, "POST", "/groups/late/create", "{'to': 'earliest', 'topic': 'kept'}");
        api.refused(400, "POST", "/groups/other/create", "{'to': 'earliest'}");
        api.command(0, "group", "reset", "late", "--topic", "dropped", "--to", "1");

        try (var consumer = api.kafka("late", "classic")) {
            consumer.subscribe(List.of("kept"));
            poll(consumer, 1);
            assertThat(consumer.position(new TopicPartition("kept", 0))).isEqualTo(3);
            api.refused(409, "POST", "/groups/late/delete-offsets", "{'topic': 'kept'}");
            assertThat(
                            api.command(
                                    0,
                                    "group",
                                    "delete-offsets",
                                    "late",
                                    "--topic",
                                    "dropped",
                                    "--dry-run"))
                    .contains("with a lag of 2, would be deleted");
            assertThat(api.get("/groups/late").path("positions").toString()).contains("dropped");
            api.command(0, "group", "delete-offsets", "late", "--topic", "dropped");
        }
        assertThat(api.get("/groups/late").path("positions").toString())
                .contains("kept")
                .doesNotContain("dropped");
    }

    @Test
    void aGroupIsNotCreatedOverOneThatIsStillLoading(@TempDir Path folder) throws Exception {
        try (var first = new LiveApi(folder)) {
            first.post("/topics", "{'name': 'loaded'}");
            first.post("/messages", "{'topic': 'loaded', 'value': 'unread'}");
            first.post("/groups/old/create", "{'to': 'earliest', 'topic': 'loaded'}");
            first.command(0, "tenant", "create", "acme");
            first.post("/topics?tenant=acme", "{'name': 'own'}");
            first.post("/messages?tenant=acme", "{'topic': 'own', 'value': 'unread'}");
            first.post("/groups/quiet/create?tenant=acme", "{'to': 'earliest', 'topic': 'own'}");
        }
        try (var second = new LiveApi(folder)) {
            second.refused(
                    409, "POST", "/groups/old/create", "{'to': 'latest', 'topic': 'loaded'}");
            assertThat(second.refused(409, "DELETE", "/topics/own?tenant=acme", ""))
                    .contains("group 'quiet' (1 unread)");

            assertThat(second.get("/groups/old").path("lag").asInt()).isOne();
            second.await(
                    "/groups?tenant=acme", it -> it.findValuesAsText("name").contains("quiet"));
        }
    }

    @Test
    void aTopicIsNotDeletedWhileItsGroupsAreUnknown(@TempDir Path folder) throws Exception {
        try (var own = new LiveApi(folder)) {
            for (String topic : List.of("early", "read", "empty")) {
                own.post("/topics", "{'name': '%s'}".formatted(topic));
            }
            own.post("/messages", "{'topic': 'early', 'value': 'unread'}");
            own.post("/messages", "{'topic': 'read', 'value': 'unread'}");
            own.command(0, "plugin", "stop", "protocol-kafka");
            own.command(0, "topic", "delete", "early");
            own.command(0, "plugin", "start", "protocol-kafka");
            own.post("/groups/away/create", "{'to': 'earliest', 'topic': 'read'}");
            own.command(0, "plugin", "stop", "protocol-kafka");

            assertThat(own.refused(409, "DELETE", "/topics/read", ""))
                    .contains("unknown while protocol-kafka does not run");
            assertThat(own.command(0, "group", "list")).contains("protocol-kafka are unknown");
            assertThat(own.refused(404, "GET", "/groups/away", "")).contains("protocol-kafka");

            own.command(0, "topic", "delete", "empty");
            JsonNode preview = own.post("/topics/read/delete", "{'preview': true}");
            own.post("/topics/read/delete", "{'bounds': %s}".formatted(preview.at("/loss/bounds")));
        }
    }
}
