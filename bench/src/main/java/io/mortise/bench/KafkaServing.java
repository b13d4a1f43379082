// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A producer that keeps running across a broker restart, and reports when every partition of a
 * topic has acknowledged a record again. It writes to each partition, prints {@code WAITING}, waits
 * until the file {@code --killed} exists, and writes to each partition once more.
 */
public final class KafkaServing {
    private static final int PAUSE_MILLIS = 20;

    private KafkaServing() {}

    /**
     * Prints {@code RESULT served_at_ms=... lost=...}: the wall-clock time at which all partitions
     * had acknowledged again, and the number of offsets that were assigned twice.
     */
    public static void main(String[] arguments) throws Exception {
        var options = new Options(arguments);
        String topic = options.text("topic");
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        options.text("bootstrap"),
                        "reconnect.backoff.ms",
                        PAUSE_MILLIS,
                        "reconnect.backoff.max.ms",
                        PAUSE_MILLIS,
                        "retry.backoff.ms",
                        5 * PAUSE_MILLIS,
                        "retry.backoff.max.ms",
                        5 * PAUSE_MILLIS,
                        "delivery.timeout.ms",
                        600_000);
        try (var producer =
                new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            int partitions = producer.partitionsFor(topic).size();
            long before = writeToEach(producer, topic, partitions);
            System.out.println("WAITING");
            while (!Files.exists(Path.of(options.text("killed")))) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
            long lost = before + partitions - writeToEach(producer, topic, partitions);
            System.out.println(
                    "RESULT served_at_ms=" + System.currentTimeMillis() + " lost=" + lost);
        }
    }

    /** Writes one record to each partition and returns the sum of the assigned offsets. */
    private static long writeToEach(
            KafkaProducer<byte[], byte[]> producer, String topic, int partitions)
            throws ExecutionException, InterruptedException {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 0; i < partitions; i++) {
            sent.add(producer.send(new ProducerRecord<>(topic, i, null, new byte[1])));
        }
        long offsets = 0;
        for (Future<RecordMetadata> one : sent) {
            offsets += one.get().offset();
        }
        return offsets;
    }
}
