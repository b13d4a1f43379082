// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.cluster.PassiveEntry;

import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.Map;

/** Runs {@link TransactionsTest} with Kafka clients that reach only a broker node. */
@ExtendWith(PassiveEntry.OfBrokerNode.class)
@Tag("system")
class TransactionsThroughBrokerNodeTest extends TransactionsTest {
    /** The broker node answers the fetch, and the active node the query. Streams compares them. */
    @Test
    void anEndOffsetIsNeverOlderThanTheFetchBeforeIt() throws Exception {
        clients.create("lag", 1);
        try (var client = new SchemaClient(broker.broker().port("kafka"), "lag")) {
            client.send(
                    ApiKeys.FETCH,
                    4,
                    Map.of(
                            "replica_id",
                            -1,
                            "topic",
                            "lag",
                            "max_wait_ms",
                            60_000,
                            "min_bytes",
                            1,
                            "max_bytes",
                            1_000,
                            "partition_max_bytes",
                            1_000));
            client.send(
                    ApiKeys.LIST_OFFSETS,
                    1,
                    Map.of("replica_id", -1, "name", "lag", "timestamp", -1));
            try (var producer = clients.producer(Map.of())) {
                producer.send(new ProducerRecord<>("lag", "one")).get();
            }

            assertThat(SchemaClient.find(client.receive(ApiKeys.FETCH, 4), "high_watermark"))
                    .containsExactly(1L);
            assertThat(SchemaClient.find(client.receive(ApiKeys.LIST_OFFSETS, 1), "offset"))
                    .containsExactly(1L);
        }
    }
}
