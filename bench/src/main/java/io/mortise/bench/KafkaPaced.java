// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends records at a fixed rate from Kafka's own producer (acks=all, no lingering) to Kafka's own
 * consumer. Latency is measured from a record's scheduled time until the consumer receives it, so
 * that a pause shows in every record that it delayed. Kafka's EndToEndLatency has no rate limit and
 * measures only whole milliseconds.
 */
public final class KafkaPaced {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final String bootstrap;
    private final String topic;
    private final int size;
    private final long pauseNanos;
    private final int warmUpRecords;
    private final int records;

    private KafkaPaced(Options options) {
        int rate = options.number("rate");
        bootstrap = options.text("bootstrap");
        topic = options.text("topic");
        size = options.number("size", 1024);
        pauseNanos = TimeUnit.SECONDS.toNanos(1) / rate;
        warmUpRecords = rate * options.number("warmup");
        records = rate * options.number("seconds");
    }

    /** Prints one line {@code RESULT key=value ...}; fails if a record does not arrive. */
    public static void main(String[] arguments) throws IOException {
        var options = new Options(arguments);
        new KafkaPaced(options).run(options.text("pid"));
    }

    private void run(String pids) throws IOException {
        try (var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", bootstrap),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            List<TopicPartition> partitions =
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(topic, it.partition()))
                            .toList();
            consumer.assign(partitions);
            consumer.endOffsets(partitions).forEach(consumer::seek);
            Thread.ofPlatform().daemon().start(() -> produce(partitions.size()));
            long early = receive(consumer, warmUpRecords).getTotalCount() - warmUpRecords;
            double before = ProcessUsage.cpuSeconds(pids);
            Histogram latencies = receive(consumer, records - early);
            print(latencies, ProcessUsage.cpuSeconds(pids) - before);
        }
    }

    private void produce(int partitions) {
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", bootstrap, "linger.ms", 0),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            producer.partitionsFor(topic);
            long begun = System.nanoTime();
            for (int i = 0; i < warmUpRecords + records; i++) {
                long due = begun + i * pauseNanos;
                for (long ahead; (ahead = due - System.nanoTime()) > 0; ) {
                    LockSupport.parkNanos(ahead);
                }
                byte[] value = ByteBuffer.allocate(size).putLong(due).array();
                producer.send(new ProducerRecord<>(topic, i % partitions, null, value));
            }
        }
    }

    /** Receives at least {@code count} records and returns their latencies. */
    private static Histogram receive(KafkaConsumer<byte[], byte[]> consumer, long count) {
        var latencies = new Histogram(3);
        while (latencies.getTotalCount() < count) {
            var received = consumer.poll(Duration.ofNanos(PATIENCE_NANOS));
            if (received.isEmpty()) {
                throw new IllegalStateException(
                        (count - latencies.getTotalCount()) + " records did not arrive");
            }
            long now = System.nanoTime();
            for (ConsumerRecord<byte[], byte[]> record : received) {
                latencies.recordValue(now - ByteBuffer.wrap(record.value()).getLong());
            }
        }
        return latencies;
    }

    private static void print(Histogram latencies, double cpuSeconds) {
        System.out.printf(
                Locale.ROOT,
                "RESULT p50_us=%.0f p99_us=%.0f p999_us=%.0f cpu_us=%.1f%n",
                latencies.getValueAtPercentile(50) / 1e3,
                latencies.getValueAtPercentile(99) / 1e3,
                latencies.getValueAtPercentile(99.9) / 1e3,
                cpuSeconds * 1e6 / latencies.getTotalCount());
    }
}
