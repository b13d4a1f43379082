// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

/**
 * The transaction markers in a partition's state file, which its number of messages excludes. Since
 * 0.6.0.
 */
final class KeptMarkerCounts implements KeptFeature {
    private static final String TOPIC = "bookings";

    private final BrokerProcess broker;

    KeptMarkerCounts(BrokerProcess broker) {
        this.broker = broker;
    }

    @Override
    public void fill() {
        var admin = new AdminClient(broker);
        var kafka = new KafkaClients(broker);
        admin.createTopic(TOPIC);
        kafka.commit(TOPIC, "a", "b");
        kafka.commit(TOPIC, "c");
        Await.until("both markers", () -> admin.recordCount(TOPIC) == 5);
    }

    @Override
    public void check() {
        var admin = new AdminClient(broker);
        assertThat(admin.recordCount(TOPIC)).isEqualTo(5);
        assertThat(admin.call("GET", "/topics/" + TOPIC).path("messages").asLong()).isEqualTo(3);
    }

    @Override
    public void checkAgain() throws Exception {
        check();
    }
}
