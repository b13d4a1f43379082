// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Fills the topic {@code gaps} with 100 records between compacted, delayed and aborted ones. */
final class TopicWithGaps {
    static final String BROKER_CONFIG = "logs: {compactionCheckSeconds: 1}";
    static final List<String> VALUES = IntStream.range(0, 100).mapToObj(i -> "kept " + i).toList();

    private static final String TOPIC = "gaps";

    /** More empty batches than fit into the 1 KB that the clients fetch at once. */
    private static final int EMPTY_BATCHES = 40;

    private TopicWithGaps() {}

    static void create(KafkaBroker broker, Admin admin) throws Exception {
        var configs = Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1");
        admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(configs))).all().get();
        try (var producer = broker.producer();
                var aborter = broker.producer("transactional.id", TOPIC)) {
            try (var replaced = broker.producer()) { // compaction empties its last batch
                replaced.send(new ProducerRecord<>(TOPIC, VALUES.getFirst(), "replaced"));
            }
            send(producer, 0, 30);
            ConfigWalk.await(
                    () -> Stored.values(broker.bootstrap(), TOPIC, "read_committed"),
                    VALUES.subList(0, 30));
            new ConfigWalk(admin, ConfigResource.Type.TOPIC).set(TOPIC, "cleanup.policy", "delete");

            sendEmptyBatches(producer);
            producer.send(delayed());
            send(producer, 30, 60);
            producer.send(delayed()).get();

            aborter.initTransactions();
            aborter.beginTransaction();
            sendEmptyBatches(aborter);
            aborter.send(new ProducerRecord<>(TOPIC, "aborted")).get();
            aborter.abortTransaction();
            // The marker is written after the response. It must precede the last record, because
            // kafka-python shows it.
            ConfigWalk.await(
                    () ->
                            endOffset(admin, IsolationLevel.READ_COMMITTED)
                                    == endOffset(admin, IsolationLevel.READ_UNCOMMITTED),
                    true);

            send(producer, 60, 100);
            sendEmptyBatches(producer);
        }
    }

    private static long endOffset(Admin admin, IsolationLevel level) {
        var partition = new TopicPartition(TOPIC, 0);
        return admin.listOffsets(
                        Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(level))
                .partitionResult(partition)
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .offset();
    }

    private static void send(KafkaProducer<String, String> producer, int from, int to) {
        VALUES.subList(from, to).forEach(it -> producer.send(new ProducerRecord<>(TOPIC, it, it)));
    }

    private static void sendEmptyBatches(KafkaProducer<String, String> producer) throws Exception {
        for (int i = 0; i < EMPTY_BATCHES; i++) {
            producer.send(delayed()).get();
        }
    }

    private static ProducerRecord<String, String> delayed() {
        var record = new ProducerRecord<>(TOPIC, "key", "delayed");
        record.headers().add("mortise-delay-ms", "86400000".getBytes(UTF_8));
        return record;
    }
}
