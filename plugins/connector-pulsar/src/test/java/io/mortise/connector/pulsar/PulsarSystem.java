// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.OtherSystem;

import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Topics of Pulsar for the tests of all shipped connectors, which load this class by its name. */
public final class PulsarSystem implements OtherSystem {
    private final PulsarServer server = new PulsarServer();
    private final PulsarClient client = PulsarClient.builder().serviceUrl(server.url()).build();
    private final Map<String, Producer<byte[]>> producers = new HashMap<>();
    private final Map<String, List<@Nullable String>> received = new HashMap<>();

    public PulsarSystem() throws Exception {}

    @Override
    public int port() {
        return URI.create(server.url()).getPort();
    }

    @Override
    public List<String> read(String place) throws Exception {
        return new ArrayList<>(received.get(place));
    }

    @Override
    public void write(String place, List<String> values) throws Exception {
        values.stream()
                .map(it -> producers.get(place).sendAsync(it.getBytes(UTF_8)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Override
    public void prepareSink(String place) throws Exception {
        List<@Nullable String> values = Collections.synchronizedList(new ArrayList<>());
        received.put(place, values);
        client.newConsumer()
                .topic(place)
                .subscriptionName("test")
                .messageListener((_, message) -> values.add(text(message.getValue())))
                .subscribe();
    }

    private static @Nullable String text(byte @Nullable [] value) {
        return value == null ? null : new String(value, UTF_8);
    }

    @Override
    public Map<String, String> prepareSource(String place) throws Exception {
        producers.put(place, client.newProducer().topic(place).create());
        return Map.of();
    }

    @Override
    public void close() throws Exception {
        try (server) {
            client.shutdown();
        }
    }
}
