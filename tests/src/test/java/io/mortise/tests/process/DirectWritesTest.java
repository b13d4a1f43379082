// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Large batches of Kafka's producer bypass the page cache of a real file system. */
@Tag("system")
@Tag("no-rerun")
class DirectWritesTest {
    private static final String TOPIC = "bulk";
    private static final int RECORDS = 2_000;

    @Test
    void everyAcknowledgedRecordSurvivesAKill(@TempDir Path folder) throws Exception {
        assumeThat(Files.getFileStore(folder).type()).isIn("ext4", "xfs");
        String config = "topics: {defaults: {segment.bytes: 8388608}}\n";
        try (var broker = new BrokerProcess(folder, config).start()) {
            var admin = new AdminClient(broker);
            admin.createTopic(TOPIC);

            produce(broker, 0);
            assertThat(bytes(admin, "direct")).isGreaterThan(bytes(admin, "own") / 2);
            broker.kill();
            broker.start();
            produce(broker, RECORDS);

            var next = new AtomicInteger();
            KafkaRead.each(
                    broker.bootstrap(),
                    TOPIC,
                    it -> assertThat(it.value()).isEqualTo(value(next.getAndIncrement())));
            assertThat(next).hasValue(2 * RECORDS);
            assertThat(broker.command("storage", "check", "segment")).contains("no damage");
        }
    }

    private static double bytes(AdminClient admin, String kind) {
        return admin.metric("mortise_storage_segment_" + kind + "_bytes_total{directory=\"data\"}");
    }

    /** Returns about 20 KB, of a length that lets batches end anywhere in a block. */
    private static String value(int number) {
        return (number + ",").repeat(4_000 + number % 997);
    }

    private static void produce(BrokerProcess broker, int first) throws Exception {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        broker.bootstrap(),
                        "batch.size",
                        256 << 10,
                        "linger.ms",
                        1_000);
        List<Future<RecordMetadata>> results = new ArrayList<>();
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = first; i < first + RECORDS; i++) {
                results.add(producer.send(new ProducerRecord<>(TOPIC, value(i))));
            }
        }
        for (Future<RecordMetadata> result : results) {
            result.get();
        }
    }
}
