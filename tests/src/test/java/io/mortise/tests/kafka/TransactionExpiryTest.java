// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.TransactionClients.await;
import static io.mortise.tests.kafka.TransactionClients.send;
import static io.mortise.tests.kafka.TransactionWire.PRODUCE_2;

import static org.apache.kafka.common.protocol.Errors.INVALID_PRODUCER_ID_MAPPING;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** What producers and administrators meet after {@code transactional.id.expiration.ms}. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class TransactionExpiryTest {
    private static final String CONFIG =
            "plugins: {protocol-kafka: {transactional.id.expiration.ms: 1000}}";

    @Test
    void anIdWithoutATransactionIsForgotten(@TempDir Path data) throws Exception {
        try (var broker = new KafkaBroker(data, CONFIG);
                var clients = new TransactionClients(broker.bootstrap())) {
            clients.create("t", 1);
            try (var busy = begun(clients, "busy", "open for long");
                    var idle = begun(clients, "idle", "before");
                    var wire = new TransactionWire(broker.broker().port("kafka"), "wire")) {
                assertThat(ids(clients)).containsExactlyInAnyOrder("busy", "idle");
                long forgotten = clients.describe("idle").producerId();
                idle.commitTransaction();
                assertThat(wire.init(600_000)).isEqualTo(NONE);

                await("the open one is left", () -> ids(clients).equals(List.of("busy")));

                assertThatThrownBy(() -> clients.describe("idle"))
                        .hasCauseInstanceOf(TransactionalIdNotFoundException.class);
                assertHasToBeReplaced(idle);
                assertGoesOnUnderAnotherProducerId(wire);
                try (var successor = begun(clients, "idle", "after")) {
                    assertThat(clients.describe("idle").producerId()).isNotEqualTo(forgotten);
                    successor.commitTransaction();
                }
                busy.commitTransaction();
            }
            assertThat(clients.committed("t")).containsExactly("open for long", "before", "after");
        }
    }

    /** The error is fatal to Kafka's Java client, as with Apache Kafka. */
    private static void assertHasToBeReplaced(KafkaProducer<String, String> producer) {
        producer.beginTransaction();
        assertThatThrownBy(() -> send(producer, "t", 0, "refused"))
                .hasCauseInstanceOf(InvalidPidMappingException.class);
        assertThatThrownBy(producer::abortTransaction).isInstanceOf(KafkaException.class);
    }

    /** Other clients ask again with the producer id that they have (KIP-360). */
    private static void assertGoesOnUnderAnotherProducerId(TransactionWire wire) throws Exception {
        long forgotten = wire.producerId;
        assertThat(wire.produce(PRODUCE_2, "t", 0, 0, "refused"))
                .isEqualTo(INVALID_PRODUCER_ID_MAPPING);
        assertThat(wire.init(600_000)).isEqualTo(NONE);
        assertThat(wire.producerId).isNotEqualTo(forgotten);
    }

    /** With one record in an open transaction. On a slow machine the id may expire before that. */
    private static KafkaProducer<String, String> begun(
            TransactionClients clients, String id, String value) throws Exception {
        while (true) {
            var producer = clients.transactional(id);
            try {
                producer.beginTransaction();
                send(producer, "t", 0, value);
                return producer;
            } catch (ExecutionException e) {
                producer.close(Duration.ZERO);
                assertThat(e).hasCauseInstanceOf(InvalidPidMappingException.class);
            }
        }
    }

    private static List<String> ids(TransactionClients clients) throws Exception {
        return clients.admin.listTransactions().all().get().stream()
                .map(TransactionListing::transactionalId)
                .toList();
    }
}
