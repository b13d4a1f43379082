// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.bench;

import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Produces records with Kafka's own client (acks=all, idempotent) and keeps a fixed number of them
 * in flight. It fails unless the topic has grown by exactly the acknowledged records.
 */
public final class KafkaWindow {
    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Histogram latencies = new Histogram(LONGEST_NANOS, 3); // sender thread only
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final Semaphore window;
    private final KafkaProducer<byte[], byte[]> producer;
    private final ProducerRecord<byte[], byte[]> record;
    private volatile boolean recording;

    private KafkaWindow(Options options) {
        window = new Semaphore(options.number("window"));
        producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                options.text("bootstrap"),
                                "acks",
                                "all",
                                "linger.ms",
                                options.number("linger", 0),
                                "batch.size",
                                131_072),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
        byte[] value = new byte[options.number("size")];
        new Random(1).nextBytes(value);
        record = new ProducerRecord<>(options.text("topic"), value);
    }

    /** Runs the benchmark and prints one line of {@code key=value} pairs. */
    public static void main(String[] arguments) throws Exception {
        var options = new Options(arguments);
        String pids = options.text("pids");
        long storedBefore = storedRecords(options);
        var load = new KafkaWindow(options);
        load.send(options.number("warmup"));
        double cpuBefore = ProcessUsage.cpuSeconds(pids);
        long before = load.acknowledged.get();
        int seconds = options.number("seconds");
        load.recording = true;
        load.send(seconds);
        long count = load.acknowledged.get() - before;
        double cpu = ProcessUsage.cpuSeconds(pids) - cpuBefore;
        load.producer.close();
        long stored = storedRecords(options) - storedBefore;
        if (load.failed.get() > 0 || stored != load.acknowledged.get()) {
            throw new IllegalStateException(
                    "%s records were acknowledged, %s failed and %d were stored"
                            .formatted(load.acknowledged, load.failed, stored));
        }
        System.out.printf(
                Locale.ROOT,
                "rate=%d p50_ms=%.1f p99_ms=%.1f cpu_us=%.1f%n",
                count / seconds,
                load.latencies.getValueAtPercentile(50) / 1e6,
                load.latencies.getValueAtPercentile(99) / 1e6,
                cpu * 1e6 / count);
    }

    private void send(int seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (deadline - System.nanoTime() > 0) {
            window.acquire();
            long sentNanos = System.nanoTime();
            var _ = producer.send(record, (_, failure) -> completed(sentNanos, failure == null));
        }
    }

    private void completed(long sentNanos, boolean succeeded) {
        (succeeded ? acknowledged : failed).incrementAndGet();
        if (recording) {
            latencies.recordValue(Math.min(System.nanoTime() - sentNanos, LONGEST_NANOS));
        }
        window.release();
    }

    private static long storedRecords(Options options) {
        try (var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", options.text("bootstrap")),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            List<TopicPartition> partitions =
                    consumer.partitionsFor(options.text("topic")).stream()
                            .map(it -> new TopicPartition(it.topic(), it.partition()))
                            .toList();
            return consumer.endOffsets(partitions).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
        }
    }
}
