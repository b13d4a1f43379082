// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.Queues;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * An in-process broker with the segment engine, and the queue operations that the benchmarks need.
 */
final class QueueBed implements AutoCloseable {
    /** Shorter than the default, so that disk usage soon reflects only the data still needed. */
    static final int RETENTION_CHECK_SECONDS = 5;

    private final Path data;
    private EmbeddedBroker broker;

    QueueBed(Path data) throws IOException, InterruptedException {
        this.data = data;
        this.broker = start();
    }

    private EmbeddedBroker start() throws IOException, InterruptedException {
        return EmbeddedBroker.builder(data)
                .config("logs:\n  retentionCheckSeconds: " + RETENTION_CHECK_SECONDS)
                .plugins("storage-segment", "bench-queues")
                .start();
    }

    /** Restarts the broker and returns the startup time in seconds. */
    double restart() throws IOException, InterruptedException {
        broker.close();
        long begun = System.nanoTime();
        broker = start();
        return (System.nanoTime() - begun) / 1e9;
    }

    Path data() {
        return data;
    }

    /** Creates a topic with one partition and durability DISK. */
    Topic topic(String name, Map<String, String> config) {
        Map<String, String> all = new HashMap<>(config);
        all.put("durability", "DISK");
        var spec = new TopicSpec(TenantId.DEFAULT, name, 1, all, false);
        return broker.broker().topics().create(spec).toCompletableFuture().join();
    }

    Topic topic(String name) {
        return topic(name, Map.of());
    }

    /** Returns an existing topic. */
    Topic findTopic(String name) {
        Topic found = broker.broker().topics().find(TenantId.DEFAULT, name);
        if (found == null) {
            throw new IllegalStateException("topic " + name + " does not exist");
        }
        return found;
    }

    Queue declare(String name, String filter, QueueOptions options) {
        return declared(name, filter, options).join().queue();
    }

    Queue declare(String name, String filter) {
        return declare(name, filter, QueueOptions.DEFAULT);
    }

    CompletableFuture<Queues.Declared> declared(String name, String filter, QueueOptions options) {
        return QueuesPlugin.context()
                .queues()
                .declare(
                        new QueueSpec(TenantId.DEFAULT, name, true, options, Map.of()),
                        List.of(new AddressFilter(filter)),
                        Runnable::run)
                .toCompletableFuture();
    }

    /** Returns an existing queue. */
    Queue findQueue(String name) {
        Queue found = QueuesPlugin.context().queues().find(TenantId.DEFAULT, name);
        if (found == null) {
            throw new IllegalStateException("queue " + name + " does not exist");
        }
        return found;
    }

    @Override
    public void close() {
        broker.close();
    }
}
