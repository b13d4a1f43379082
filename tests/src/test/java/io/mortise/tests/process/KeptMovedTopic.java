// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;

/** A topic whose records were moved from RocksDB to the segment engine. Since 0.9.0. */
final class KeptMovedTopic implements KeptFeature {
    private static final String TOPIC = "moved";

    private final BrokerProcess broker;
    private final AdminClient admin;
    private final KafkaClients kafka;

    KeptMovedTopic(BrokerProcess broker) {
        this.broker = broker;
        this.admin = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
    }

    @Override
    public void fill() {
        Map<String, String> configs = Map.of("retention.ms", "-1", "storage.engine", "rocksdb");
        admin.call("POST", "/topics", Map.of("name", TOPIC, "partitions", 1, "configs", configs));
        kafka.commit(TOPIC, "1", "2");
    }

    @Override
    public void fillMore() throws Exception {
        broker.command("topic", "move", TOPIC, "--engine", "segment");
        kafka.commit(TOPIC, "3");
    }

    @Override
    public void check() {
        assertThat(admin.call("GET", "/topics/" + TOPIC).toString()).doesNotContain("rocksdb");
        kafka.commit(TOPIC, "4");
        checkAgain();
    }

    @Override
    public void checkAgain() {
        assertThat(kafka.committedThrough(TOPIC, "4")).containsExactly("1", "2", "3", "4");
    }
}
