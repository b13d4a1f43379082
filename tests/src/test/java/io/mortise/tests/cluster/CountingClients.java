// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** A Kafka producer that writes consecutive numbers, and a consumer that follows it. */
public final class CountingClients implements AutoCloseable {
    public static final String TOPIC = "numbers";

    private final AtomicInteger acknowledged = new AtomicInteger();
    private final List<String> received = Collections.synchronizedList(new ArrayList<>());
    private final List<CompletableFuture<Void>> tasks;
    private volatile boolean stopped;

    /** Starts both clients on the existing topic. */
    CountingClients(String bootstrap) {
        this(Map.of("bootstrap.servers", bootstrap));
    }

    /** The same with the clients' settings, for a broker that needs a login. */
    public CountingClients(Map<String, Object> connection) {
        Executor threads = Thread.ofPlatform().daemon()::start;
        tasks =
                List.of(
                        CompletableFuture.runAsync(() -> produce(connection), threads),
                        CompletableFuture.runAsync(() -> consume(connection), threads));
    }

    private static Map<String, Object> settings(
            Map<String, Object> connection, String name, Object value) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.put("enable.metrics.push", false);
        settings.put(name, value);
        return settings;
    }

    private void produce(Map<String, Object> connection) {
        var producer =
                new KafkaProducer<>(
                        settings(connection, "delivery.timeout.ms", 600_000),
                        new StringSerializer(),
                        new StringSerializer());
        try {
            while (!stopped) {
                Future<?> sent =
                        producer.send(
                                new ProducerRecord<>(TOPIC, 0, null, acknowledged.toString()));
                do {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                } while (!sent.isDone() && !stopped);
                if (sent.isDone()) {
                    sent.get();
                    acknowledged.incrementAndGet();
                }
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new CompletionException(e);
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private void consume(Map<String, Object> connection) {
        try (var consumer =
                new KafkaConsumer<>(
                        settings(connection, "auto.offset.reset", "none"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            var partition = new TopicPartition(TOPIC, 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            while (!stopped) {
                consumer.poll(Duration.ofMillis(200)).forEach(it -> received.add(it.value()));
            }
        }
    }

    /** Waits until a new number has been written and read, and checks all that were read. */
    public void awaitProgress() {
        int next = acknowledged.get() + 2;
        Await.until(
                "number " + next,
                () -> received.size() > next || tasks.stream().anyMatch(Future::isDone));
        tasks.forEach(it -> it.getNow(null));
        requireConsecutive(List.copyOf(received));
    }

    /** Checks that a broker has every acknowledged number once, and in order. */
    void checkStored(String bootstrap) {
        checkStored(Map.of("bootstrap.servers", bootstrap));
    }

    public void checkStored(Map<String, Object> connection) {
        int least = acknowledged.get();
        List<String> stored =
                KafkaRead.all(connection, TOPIC).stream().map(ConsumerRecord::value).toList();
        assertThat(stored).hasSizeGreaterThanOrEqualTo(least);
        requireConsecutive(stored);
    }

    private static void requireConsecutive(List<String> values) {
        assertThat(values)
                .isEqualTo(IntStream.range(0, values.size()).mapToObj(Integer::toString).toList());
    }

    @Override
    public void close() {
        stopped = true;
        tasks.forEach(CompletableFuture::join);
    }
}
