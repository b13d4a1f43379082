// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** A Java producer that sends on its own thread, and whose records must all be acknowledged. */
public final class PacedProducer implements AutoCloseable {
    /** The time of an acknowledgement, and the time since its send. */
    record Acknowledgement(long nanos, long latencyNanos) {}

    private final KafkaProducer<byte[], byte[]> client;
    private final Queue<Acknowledgement> acknowledgements = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final CompletableFuture<Long> sent;

    public PacedProducer(
            String bootstrap,
            Map<String, ?> settings,
            String topic,
            int valueBytes,
            int perSecond) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", bootstrap);
        this.client =
                new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        this.sent =
                CompletableFuture.supplyAsync(
                        () -> send(topic, new byte[valueBytes], perSecond),
                        task -> Thread.ofPlatform().start(task));
    }

    private long send(String topic, byte[] value, int perSecond) {
        long startNanos = System.nanoTime();
        long count = 0;
        for (; !stopping.get(); count++) {
            LockSupport.parkNanos(
                    startNanos + TimeUnit.SECONDS.toNanos(count) / perSecond - System.nanoTime());
            long sentNanos = System.nanoTime();
            var _ =
                    client.send(
                            new ProducerRecord<>(topic, value),
                            (_, failure) -> {
                                if (failure == null) {
                                    acknowledgements.add(
                                            new Acknowledgement(
                                                    System.nanoTime(),
                                                    System.nanoTime() - sentNanos));
                                }
                            });
        }
        return count;
    }

    List<Acknowledgement> since(long nanos) {
        return acknowledgements.stream().filter(it -> it.nanos - nanos >= 0).toList();
    }

    /** Waits for some seconds, and returns the acknowledgements of that time. */
    List<Acknowledgement> during(int seconds) throws InterruptedException {
        long startNanos = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        return since(startNanos);
    }

    @Override
    public void close() {
        stopping.set(true);
        long count = sent.join();
        client.close();
        assertThat(acknowledgements).hasSize(Math.toIntExact(count));
    }
}
