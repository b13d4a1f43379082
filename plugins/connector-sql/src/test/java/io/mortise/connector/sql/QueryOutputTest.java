// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
            String settings =
                    """
                    {"sql": "SELECT client_id() || lookup('sites', key) AS v FROM input",
                     "output.topic": "out", "output.value": "v", "errors.tolerance": "all",
                     "errors.deadletterqueue.topic.name": "dead"}
                    """;
            assertThatThrownBy(() -> broker.connector("who", "connector-sql", "in,plain", settings))
                    .hasMessageContaining("topic plain does not store the publisher");
            broker.connector("who", "connector-sql", "in,later", settings);
            broker.read("dead", 1);
            broker.publish("sites/x", "7");
            broker.request("POST", "/connectors/who/replay", null);
            assertThat(broker.read("out", 1).getFirst().value()).isEqualTo("connector-test7");

            broker.publish("later/x", "2");
            assertThat(broker.awaitState("who", "FAILED").toString())
                    .contains("topic later does not store the publisher");
        }
    }

    @Test
    void aRunningTotalOfUpdatesIsRefused(@TempDir Path data) throws Exception {
        try (var broker = ConnectorBroker.start(data, "connector-sql")) {
            String compacted =
                    "{\"name\": \"prices\", \"configs\": {\"cleanup.policy\": \"compact\"}}";
            String sum = "{\"sql\": \"SELECT sum(payload) FROM input\", \"output.topic\": \"sum\"}";
            broker.connector("early", "connector-sql", "prices", sum);
            broker.request("POST", "/topics", compacted);
            broker.publish("prices/a", "10");

            assertThat(broker.awaitState("early", "FAILED").toString())
                    .contains("topic prices is compacted");
            assertThatThrownBy(() -> broker.connector("late", "connector-sql", "prices", sum))
                    .hasMessageContaining("topic prices is compacted");
            broker.connector(
                    "latest",
                    "connector-sql",
                    "prices",
                    """
                    {"sql": "SELECT last(payload) AS v FROM input GROUP BY key", "output.topic": "latest"}
                    """);
            assertThat(broker.read("latest", 1).getFirst().value()).isEqualTo("{\"v\":10}");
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
