// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.SharedServer;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;

import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The kit's rules, with messages that lie in batches. */
@Tag("system")
class PulsarSourceKitTest extends SourceConnectorTck {
    @RegisterExtension
    static final SharedServer<PulsarServer> PULSAR =
            new SharedServer<>(PulsarServer.class, PulsarServer::new);

    private static PulsarServer pulsar;
    private static PulsarClient client;

    private final String topic = "kit-" + UUID.randomUUID();

    @BeforeAll
    static void start() throws Exception {
        pulsar = PULSAR.server();
        client = PulsarClient.builder().serviceUrl(pulsar.url()).build();
    }

    @AfterAll
    static void end() throws Exception {
        client.shutdown();
    }

    @BeforeEach
    void create() throws Exception {
        give(List.of());
    }

    @Override
    protected SourceConnector connector() {
        return new PulsarSource();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("service.url", pulsar.url(), "pulsar.topics", topic);
    }

    @Override
    protected void give(List<Long> numbers) throws Exception {
        try (var producer =
                client.newProducer()
                        .topic(topic)
                        .batchingMaxPublishDelay(1, TimeUnit.MINUTES)
                        .create()) {
            var sent =
                    numbers.stream()
                            .map(it -> producer.sendAsync(("{\"id\":" + it + "}").getBytes(UTF_8)))
                            .toList();
            producer.flush();
            sent.forEach(CompletableFuture::join);
        }
    }

    @Override
    protected void away() throws Exception {
        pulsar.signal("STOP");
    }

    @Override
    protected void back() throws Exception {
        pulsar.signal("CONT");
    }

    @Test
    void theRestOfABatchIsNotAcknowledgedWithItsFirstMessage() throws Exception {
        try (var harness = new SourceHarness(connector(), "half", settings());
                var run = harness.task()) {
            run.start();
            give(List.of(1L, 2L, 3L));
            List<SourceRecord> polled = new ArrayList<>();
            ConnectorBroker.await(() -> polled.addAll(run.poll()), () -> "nothing comes");
            run.commit(polled.subList(0, 1));
            run.committed(polled.subList(0, 1));
            ConnectorBroker.await(() -> run.poll().isEmpty(), () -> "no end");
            run.stop();

            run.bring(records -> records.size() >= 3);
            assertThat(harness.records()).extracting(this::number).containsExactly(1L, 2L, 3L);
        }
    }
}
