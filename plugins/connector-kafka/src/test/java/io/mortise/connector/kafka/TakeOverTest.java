// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static io.mortise.connector.kafka.LinkFixture.PLUGIN;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.KafkaContent;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.TcpProxy;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import javax.net.ServerSocketFactory;

/** An idempotent producer keeps running while another broker takes over its broker's address. */
@Tag("system")
@Tag("no-rerun")
class TakeOverTest {
    private static final String TOPIC = "payments";

    private final int port = FreePorts.next();

    @TempDir Path data;

    @Test
    void aPromotedCopyStoresEveryAcknowledgedRecord() throws Exception {
        try (var survivor = producer("127.0.0.1:" + port);
                var copy = ConnectorBroker.start(data.resolve("copy"), PLUGIN)) {
            try (var first = start("first")) {
                first.topic(TOPIC, 1);
                send(survivor, "before");
                copy.connector(
                        "old",
                        PLUGIN,
                        "",
                        """
                        {"type": "link", "bootstrap.servers": "%s", "source.topics": "%s"}
                        """
                                .formatted(first.bootstrap(), TOPIC));
                ConnectorBroker.await(
                        () -> copy.status("old").at("/lag/0/position").asInt() == 1,
                        () -> "the record is not copied");
            }
            LinkFixture.complete(copy, "promote", "{'force': true}");

            try (var _ =
                    new TcpProxy(
                            ServerSocketFactory.getDefault(),
                            port,
                            TcpProxy.to(copy.broker().port("kafka")))) {
                assertStoresBesideANewProducer(copy, survivor);
            }
        }
    }

    @Test
    void aRestoredBackupStoresEveryAcknowledgedRecord() throws Exception {
        Path backup = data.resolve("backup");
        try (var first = start("first")) {
            first.topic(TOPIC, 1);
            first.backup(backup);
        }
        try (var survivor = producer("127.0.0.1:" + port)) {
            try (var _ = start("first")) {
                send(survivor, "after the backup");
            }

            try (var restored = ConnectorBroker.restore(backup, data.resolve("restored"), port)) {
                assertStoresBesideANewProducer(restored, survivor);
            }
        }
    }

    @Test
    void anEmptyBrokerStoresEveryAcknowledgedRecord() throws Exception {
        try (var survivor = producer("127.0.0.1:" + port)) {
            try (var first = start("first")) {
                first.topic(TOPIC, 1);
                send(survivor, "before");
            }

            try (var empty = start("empty")) {
                assertStoresBesideANewProducer(empty, survivor);
            }
        }
    }

    private ConnectorBroker start(String folder) throws Exception {
        return ConnectorBroker.start(data.resolve(folder), port);
    }

    private static KafkaProducer<String, String> producer(String bootstrap) {
        return LinkFixture.producer(bootstrap, Map.of("reconnect.backoff.max.ms", 200));
    }

    private static String send(KafkaProducer<String, String> producer, String value)
            throws Exception {
        producer.send(new ProducerRecord<>(TOPIC, 0, "k", value)).get();
        return value;
    }

    /** With the same id, the survivor's batches would repeat the new producer's sequences. */
    private static void assertStoresBesideANewProducer(
            ConnectorBroker broker, KafkaProducer<String, String> survivor) throws Exception {
        List<String> acknowledged = new ArrayList<>();
        try (var fresh = producer(broker.bootstrap())) {
            for (int i = 0; i < 4; i++) {
                acknowledged.add(send(fresh, "fresh " + i));
            }
            for (int i = 0; i < 5; i++) {
                acknowledged.add(send(survivor, "survivor " + i));
            }
            acknowledged.add(send(fresh, "fresh 4"));
        }
        assertThat(String.join("\n", KafkaContent.of(broker.bootstrap(), TOPIC)))
                .containsSubsequence(acknowledged);
    }
}
