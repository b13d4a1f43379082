// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Feeds a query of {@code bench/run sql} on two brokers in turn, and checks every result. Prints
 * one line for each run after the warm-up.
 *
 * <p>The last record of a run passes the filter and closes a window, so the last result proves that
 * the query has read the whole run.
 */
public final class QueryFlow implements AutoCloseable {
    private static final int DEVICES = 1_000;
    private static final int HOT_EVERY = 10;
    private static final int RECORDS_PER_WINDOW = 100_000;
    private static final long WINDOW_MILLIS = TimeUnit.MINUTES.toMillis(10);
    private static final int VALUE_BYTES = 200;

    private final String side;
    private final String topic;
    private final boolean windowed;
    private final String pids;
    private final long firstMillis;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private final BitSet groups = new BitSet();
    private int sent;
    private int received;

    private QueryFlow(Options options, String side, long firstMillis) {
        this.side = side;
        this.firstMillis = firstMillis;
        topic = options.text("query");
        windowed = topic.equals("windowed");
        pids = options.text(side + "-pids");
        String bootstrap = "127.0.0.1:" + options.number(side + "-port");
        producer =
                new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", bootstrap, "batch.size", 256 << 10),
                        new StringSerializer(),
                        new StringSerializer());
        consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", bootstrap,
                                "isolation.level", "read_committed",
                                "auto.offset.reset", "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer());
        consumer.assign(List.of(new TopicPartition(topic + "-results", 0)));
    }

    public static void main(String[] arguments) throws IOException {
        var options = new Options(arguments);
        int warmupWindows = Math.ceilDiv(options.number("warmup"), RECORDS_PER_WINDOW);
        int windows = Math.ceilDiv(options.number("records"), RECORDS_PER_WINDOW);
        int runs = options.number("runs");
        int allWindows = warmupWindows + runs * windows;
        long firstMillis =
                (System.currentTimeMillis() / WINDOW_MILLIS - allWindows) * WINDOW_MILLIS;
        try (var ours = new QueryFlow(options, "mortise", firstMillis);
                var theirs = new QueryFlow(options, "peer", firstMillis)) {
            ours.run(warmupWindows);
            theirs.run(warmupWindows);
            for (int i = 0; i < runs; i++) {
                for (QueryFlow flow : i % 2 == 0 ? List.of(ours, theirs) : List.of(theirs, ours)) {
                    flow.measure(windows);
                }
            }
        }
    }

    private void measure(int windows) throws IOException {
        double cpuBefore = ProcessUsage.cpuSeconds(pids);
        run(windows);
        System.out.printf(
                "%s per_core=%.0f%n",
                side, windows / (ProcessUsage.cpuSeconds(pids) - cpuBefore) * RECORDS_PER_WINDOW);
    }

    private void run(int windows) {
        int last = (sent / RECORDS_PER_WINDOW + windows) * RECORDS_PER_WINDOW;
        for (; sent <= last; sent++) {
            long time = firstMillis + sent * WINDOW_MILLIS / RECORDS_PER_WINDOW;
            // A record that is lost shows in the results.
            var _ =
                    producer.send(
                            new ProducerRecord<>(
                                    topic, 0, time, Integer.toString(sent % DEVICES), value(sent)));
        }
        producer.flush();
        int expected = windowed ? (last / RECORDS_PER_WINDOW - 1) * DEVICES : last / HOT_EVERY + 1;
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (received < expected && System.nanoTime() < deadlineNanos) {
            consumer.poll(Duration.ofMillis(100)).forEach(this::check);
        }
        if (received != expected) {
            throw new IllegalStateException(
                    side + " has " + received + " results instead of " + expected);
        }
    }

    private void check(ConsumerRecord<String, String> result) {
        int device = Integer.parseInt(result.key());
        String expected =
                windowed
                        ? "{\"count\":"
                                + RECORDS_PER_WINDOW / DEVICES
                                + ",\"avg\":"
                                + celsius(device)
                                + "}"
                        : value(received * HOT_EVERY);
        int group = (int) ((result.timestamp() - firstMillis) / WINDOW_MILLIS) * DEVICES + device;
        if (!result.value().equals(expected) || (windowed && groups.get(group))) {
            throw new IllegalStateException(side + " has a wrong or repeated result: " + result);
        }
        groups.set(group);
        received++;
    }

    private static String value(int number) {
        String fields =
                "{\"id\":"
                        + number
                        + ",\"site\":\"hamburg\",\"line\":7,\"firmware\":\"2.4.1\",\"online\":true,"
                        + "\"humidity\":41.25,\"pressure\":1013.2,\"battery\":87,\"celsius\":"
                        + celsius(number % DEVICES)
                        + ",\"note\":\"";
        return fields + "x".repeat(VALUE_BYTES - fields.length() - 2) + "\"}";
    }

    private static String celsius(int device) {
        return ((device % HOT_EVERY == 0 ? 31 : 20) + device % 7) + ".5";
    }

    @Override
    public void close() {
        producer.close();
        consumer.close();
    }
}
