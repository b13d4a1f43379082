// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import org.apache.kafka.clients.producer.ProducerRecord;

import java.util.List;
import java.util.Map;

/**
 * A query with running aggregates, a history for each key, and a look-up. Since 0.8.0.
 *
 * <p>Must follow {@link KeptQuery}, which installs the plugin in {@code fill} and {@code check}.
 */
final class KeptKeyedQuery implements KeptFeature {
    private static final String PLUGIN = "connector-sql";
    private static final String SQL =
            """
            SELECT count(*) AS n, sum(payload.kwh - lag(payload.kwh)) AS used,
              last(lookup('sites', key).city) AS city
            FROM input GROUP BY key
            """;

    private final AdminClient admin;
    private final KafkaClients kafka;

    KeptKeyedQuery(BrokerProcess broker) {
        this.admin = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
    }

    @Override
    public void fill() throws Exception {
        for (String topic : List.of("sites", "usage")) {
            Map<String, String> compacted = Map.of("cleanup.policy", "compact");
            admin.call(
                    "POST",
                    "/topics",
                    Map.of("name", topic, "partitions", 1, "configs", compacted));
        }
        admin.createTopic("kwh");
        send("sites", "a", "{\"city\":\"Graz\"}");
        send("sites", "b", "{\"city\":\"Linz\"}");
        admin.call(
                "POST",
                "/connectors",
                Map.of(
                        "name",
                        "usage",
                        "plugin",
                        PLUGIN,
                        "topics",
                        List.of("kwh"),
                        "settings",
                        Map.of("sql", SQL, "output.topic", "usage")));
        report("a", 100);
        report("b", 500);
        report("a", 103);
        awaitResult(2, 3, "Graz");
    }

    /** Uninstalls the plugin again, so that the fixture does not contain its jar. */
    @Override
    public void fillMore() throws Exception {
        admin.call("POST", "/plugins?id=" + PLUGIN);
        report("b", 520);
        awaitResult(2, 20, "Linz");
        admin.call("DELETE", "/plugins/" + PLUGIN + "?force=true");
    }

    @Override
    public void check() throws Exception {
        report("a", 110);
        awaitResult(3, 10, "Graz");
    }

    @Override
    public void checkAgain() throws Exception {
        report("b", 521);
        awaitResult(3, 21, "Linz");
    }

    private void report(String meter, int kwh) throws Exception {
        send("kwh", meter, "{\"kwh\":" + kwh + "}");
    }

    private void send(String topic, String key, String value) throws Exception {
        try (var producer = kafka.producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, key, value)).get();
        }
    }

    private void awaitResult(int count, int used, String city) {
        kafka.committedThrough(
                "usage", "{\"n\":%d,\"used\":%d,\"city\":\"%s\"}".formatted(count, used, city));
    }
}
