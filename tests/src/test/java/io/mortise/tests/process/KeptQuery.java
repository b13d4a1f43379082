// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import java.util.List;
import java.util.Map;

/**
 * A query with an open window. The clock closes it only after an hour without input, which begins
 * again at every start. Since 0.7.0.
 */
final class KeptQuery implements KeptFeature {
    private static final String PLUGIN = "connector-sql";
    private static final String QUERY = "/connectors/sums";
    private static final long HOUR_MILLIS = 3_600_000;
    private static final String FIRST = "{\"count\":4,\"sum\":15}";
    private static final String SECOND = "{\"count\":1,\"sum\":16}";

    private final AdminClient admin;
    private final KafkaClients kafka;

    KeptQuery(BrokerProcess broker) {
        this.admin = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
    }

    @Override
    public void fill() {
        install();
        admin.createTopic("numbers");
        admin.createTopic("sums");
        Map<String, String> settings =
                Map.of(
                        "sql", "SELECT count(*), sum(payload.n) FROM input",
                        "output.topic", "sums",
                        "window.time", "payload.t",
                        "window.size.ms", "1h",
                        "window.grace.ms", "1h");
        admin.call(
                "POST",
                "/connectors",
                Map.of(
                        "name",
                        "sums",
                        "plugin",
                        PLUGIN,
                        "topics",
                        List.of("numbers"),
                        "settings",
                        settings));
        kafka.commit("numbers", reading(0, 1), reading(0, 2));
    }

    /** Uninstalls the plugin, so that the fixture does not contain its jar. */
    @Override
    public void fillMore() {
        kafka.commit("numbers", reading(0, 4));
        // The last of the five offsets is a commit marker.
        Await.until(
                "the query's position after the last reading",
                () ->
                        admin.call("GET", QUERY + "/positions")
                                .toString()
                                .matches(".*:\"?[45]\\b.*"));
        admin.call("DELETE", "/plugins/" + PLUGIN + "?force=true");
    }

    @Override
    public void check() {
        assertThat(kafka.committed("sums")).isEmpty();
        install();
        kafka.commit("numbers", reading(0, 8), reading(2, 16));
        assertThat(kafka.committedThrough("sums", FIRST)).containsExactly(FIRST);
    }

    @Override
    public void checkAgain() {
        kafka.commit("numbers", reading(4, 32));
        assertThat(kafka.committedThrough("sums", SECOND)).containsExactly(FIRST, SECOND);
    }

    private void install() {
        admin.call("POST", "/plugins?id=" + PLUGIN);
    }

    private static String reading(int hour, int value) {
        return "{\"t\":%d,\"n\":%d}".formatted(hour * HOUR_MILLIS, value);
    }
}
