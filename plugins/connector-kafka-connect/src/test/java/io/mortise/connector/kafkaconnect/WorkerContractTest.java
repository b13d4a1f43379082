// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.ConnectorBroker;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** What connectors may expect of a worker, and what becomes of those that misbehave. */
final class WorkerContractTest {
    private static final String PLUGIN = "connector-kafka-connect";

    @TempDir static Path folder;
    private static ConnectorBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = ConnectorBroker.start(folder, PLUGIN);
        DroppedConnectors.scripted(folder.resolve(PLUGIN).resolve("scripted.jar"), "1");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** One that writes to the topic of its name. */
    private static void source(String name, String... settings) throws IOException {
        Definitions.create(
                broker,
                name,
                name,
                "connector.class=ScriptedSource\n" + String.join("\n", settings));
    }

    @Test
    void sourceRunsSeveralTasks() throws Exception {
        source("several", "tasks.max=3");
        assertThat(broker.read("several", 3)).hasSizeGreaterThanOrEqualTo(3);
    }

    @Test
    void sourceIsToldWhereItsRecordsAre() throws Exception {
        broker.topic("told", 1);
        broker.produce("told", null, "earlier");
        source("told", "values=a,b");
        ConnectorBroker.await(
                () -> ScriptedSource.COMMITTED.containsAll(List.of("a told-0@1", "b told-0@2")),
                ScriptedSource.COMMITTED::toString);
    }

    @Test
    void connectorThatHangsHoldsUpNoOther() throws Exception {
        try {
            source("hanging", "fault=hang");
            assertThat(ScriptedSource.HANGING.await(1, TimeUnit.MINUTES)).isTrue();
            source("beside");
            assertThat(broker.read("beside", 1)).hasSize(1);
        } finally {
            ScriptedSource.RELEASED.countDown();
        }
    }

    @Test
    void errorFailsTheTaskAndShowsNoSecret() throws Exception {
        source(
                "broken",
                "fault=error",
                "driver.password=first-secret",
                "value.converter.basic.auth.user.info=second-secret");
        broker.awaitState("broken", "FAILED");
        assertThat(broker.request("GET", "/connectors/broken", null).toString())
                .contains("no provider for ***")
                .doesNotContain("first-secret", "second-secret");
    }

    @Test
    void sourceKeepsDeadLetterAndPositionOfWhatItSkips() throws Exception {
        source(
                "numbers",
                "values=1,two,3",
                "transforms=cast",
                "transforms.cast.type=Cast$Value",
                "transforms.cast.spec=int32",
                "errors.tolerance=all",
                "errors.deadletterqueue.topic.name=no-numbers");
        assertThat(broker.read("numbers", 2))
                .extracting(ConsumerRecord::value)
                .containsExactly("1", "3");
        assertThat(broker.read("no-numbers", 1))
                .extracting(ConsumerRecord::value)
                .containsExactly("two");
        assertThat(broker.status("numbers").path("rejected").asInt()).isEqualTo(1);
        Definitions.await(
                broker,
                () ->
                        broker.request("GET", "/connectors/numbers/positions", null)
                                        .path("positions")
                                        .size()
                                == 3);
    }

    @Test
    void sinkKeepsWhatItReportsInItsLastCommit() throws Exception {
        broker.topic("gathered", 1);
        broker.produce("gathered", null, "invalid");
        Definitions.create(
                broker,
                "gathering",
                "gathered",
                """
                connector.class=ScriptedSink
                errors.tolerance=all
                errors.deadletterqueue.topic.name=refused
                """);
        assertThat(ScriptedSink.Refusing.GATHERED.await(1, TimeUnit.MINUTES)).isTrue();
        broker.request("POST", "/connectors/gathering/pause", null);
        assertThat(broker.read("refused", 1))
                .extracting(ConsumerRecord::value)
                .containsExactly("invalid");
    }

    @Test
    void whatCannotWorkIsRefusedAtOnce() {
        assertThatThrownBy(
                        () ->
                                source(
                                        "wrong",
                                        "value.converter=com.example.Avro",
                                        "transforms=route",
                                        "transforms.route.type=RegexRouter",
                                        "producer.override.bootstrap.servers=127.0.0.1:1"))
                .hasMessageContainingAll(
                        "com.example.Avro", "regex", "producer.override.bootstrap.servers");
    }
}
