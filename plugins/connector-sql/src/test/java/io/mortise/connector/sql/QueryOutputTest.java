// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ConnectorBroker;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Tests what a query needs from the broker. */
@Tag("system")
class QueryOutputTest {
    @Test
    void aResultThatIsTooLargeWithdrawsTheOthersOfItsRecord(@TempDir Path data) throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-sql")) {
            broker.request(
                    "POST",
                    "/topics",
                    "{\"name\": \"out\", \"partitions\": 4, \"configs\": {\"max.message.bytes\":"
                            + " \"2000\"}}");
            broker.topic("reference", 4);
            broker.produce("reference", "c", "");
            broker.publish("in/x", "[\"a\",\"b\",\"" + "x".repeat(3_000) + "\"]");
            broker.publish("in/x", "[\"c\"]");
            broker.connector(
                    "split",
                    "connector-sql",
                    "in",
                    """
                    {"sql": "SELECT item FROM input, UNNEST(payload) item", "output.topic": "out",
                     "output.key": "left(item, 1)", "errors.tolerance": "all"}
                    """);
            assertThat(broker.read("out", 1))
                    .map(it -> it.key() + it.partition())
                    .containsExactly("c" + broker.read("reference", 1).getFirst().partition());
        }
    }

    @Test
    void thePublisherNeedsItsSettingAndSurvivesAReplay(@TempDir Path data) throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-sql")) {
            broker.topic("plain", 1);
            broker.request(
                    "POST",
                    "/topics",
                    """
                    {"name": "in", "configs": {"message.publisher.enable": "true"}}
                    """);
            broker.request(
                    "POST",
                    "/topics",
                    """
                    {"name": "sites", "configs": {"cleanup.policy": "compact"}}
                    """);
            broker.publish("in/x", "1");
            broker.connector(
                    "who",
                    "connector-sql",
                    "in,plain",
                    """
                    {"sql": "SELECT client_id() || lookup('sites', key) AS v FROM input",
                     "output.topic": "out", "output.value": "v", "errors.tolerance": "all",
                     "errors.deadletterqueue.topic.name": "dead"}
                    """);
            broker.read("dead", 1);
            assertThat(broker.status("who").toString())
                    .contains("topic plain does not store the publisher");
            broker.publish("sites/x", "7");
            broker.request("POST", "/connectors/who/replay", null);
            assertThat(broker.read("out", 1).getFirst().value()).isEqualTo("connector-test7");
        }
    }

    @Test
    void runningAggregatesGetACompactedTopicThatServesAsATable(@TempDir Path data)
            throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-sql")) {
            broker.publish("in/x", "2");
            broker.publish("in/x", "6");
            broker.connector(
                    "totals",
                    "connector-sql",
                    "in",
                    """
                    {"sql": "SELECT sum(payload) FROM input GROUP BY key", "output.topic": "totals"}
                    """);
            broker.awaitState("totals", "RUNNING");
            broker.read("totals", 1);
            broker.connector(
                    "shares",
                    "connector-sql",
                    "in",
                    """
                    {"sql": "SELECT payload / lookup('totals', key).sum AS s FROM input", "output.topic": "shares"}
                    """);
            assertThat(broker.read("shares", 2))
                    .map(it -> it.value())
                    .containsExactly("{\"s\":0.25}", "{\"s\":0.75}");
        }
    }
}
