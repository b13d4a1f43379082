// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import com.fasterxml.jackson.databind.ObjectMapper;

import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a {@link ProducerWindow} with Pulsar's own client. With {@code --linger=0}, it sends each
 * record at once.
 */
public final class PulsarWindow implements ProducerWindow.Client {
    private final Producer<byte[]> producer;
    private final URI statistics;

    private PulsarWindow(PulsarClient client, Options options) throws IOException {
        int lingerMillis = options.number("linger");
        producer =
                client.newProducer()
                        .topic(options.text("topic"))
                        .blockIfQueueFull(true)
                        .enableBatching(lingerMillis > 0)
                        .batchingMaxPublishDelay(Math.max(1, lingerMillis), TimeUnit.MILLISECONDS)
                        .create();
        statistics = URI.create(options.text("statistics"));
    }

    public static void main(String[] arguments) throws Exception {
        var options = new Options(arguments);
        try (var client = PulsarClient.builder().serviceUrl(options.text("url")).build()) {
            new ProducerWindow(options, new PulsarWindow(client, options)).report();
        }
    }

    @Override
    public void send(byte[] value, Consumer<@Nullable Throwable> callback) {
        var _ = producer.sendAsync(value).whenComplete((_, failure) -> callback.accept(failure));
    }

    @Override
    public long storedRecords() throws IOException {
        try (var response = statistics.toURL().openStream()) {
            return new ObjectMapper().readTree(response).required("msgInCounter").asLong();
        }
    }
}
