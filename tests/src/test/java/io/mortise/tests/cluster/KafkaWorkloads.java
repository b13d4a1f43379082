// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_LIVE;
import static io.mortise.tests.cluster.History.Guarantee.STORED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.STORED_ONCE;
import static io.mortise.tests.cluster.History.NONE;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.tests.cluster.ClientLoop.Client;
import io.mortise.tests.cluster.History.Outcome;
import io.mortise.tests.cluster.Recorder.Call;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** The workloads of Kafka's Java clients. */
final class KafkaWorkloads {
    private static final int PARTITIONS = 2;
    private static final int RECORDS_PER_TRANSACTION = 4;
    private static final int ABORT_EVERY = 3;
    private static final int RETRY_MILLIS = 600_000;
    private static final String DELAY_MILLIS = "1500";
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Map<String, ?> CLASSIC_GROUP =
            Map.of(
                    "group.protocol", "classic",
                    "session.timeout.ms", 6_000,
                    "heartbeat.interval.ms", 1_000);

    private final ClusterProcesses cluster;
    private final Topics topics;

    KafkaWorkloads(ClusterProcesses cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
    }

    /** Returns client settings with which a suspended node is given up within seconds. */
    static Map<String, Object> config(String bootstrap, Map<String, ?> settings) {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", bootstrap);
        config.put("request.timeout.ms", 4_000);
        config.put("socket.connection.setup.timeout.ms", 2_000);
        config.put("socket.connection.setup.timeout.max.ms", 4_000);
        config.put("metadata.recovery.rebootstrap.trigger.ms", 10_000);
        config.put("reconnect.backoff.max.ms", 500);
        config.put("retry.backoff.max.ms", 500);
        config.put("enable.metrics.push", false);
        config.putAll(settings);
        return config;
    }

    private Map<String, Object> config(Map<String, ?> settings) {
        return config(cluster.kafkaBootstrap(), settings);
    }

    /** An idempotent producer, and a group of the classic protocol. */
    Workload idempotent() throws ExecutionException, InterruptedException {
        String topic = topics.create("kafka-idempotent", PARTITIONS);
        return new Workload(
                topic,
                idempotentProducer(topic, PARTITIONS),
                groupMember(topic, CLASSIC_GROUP),
                STORED_IN_ORDER,
                STORED_ONCE,
                DELIVERED_IN_ORDER,
                DELIVERED_LIVE);
    }

    /** Transactions over two partitions, and a group of the consumer protocol (KIP-848). */
    Workload transactions() throws ExecutionException, InterruptedException {
        String topic = topics.create("kafka-transactions", PARTITIONS);
        return new Workload(
                topic,
                transactionalProducer(topic),
                groupMember(topic, Map.of("group.protocol", "consumer")),
                STORED_IN_ORDER,
                STORED_ONCE,
                DELIVERED_IN_ORDER,
                DELIVERED_LIVE);
    }

    /** Delayed records, of which some are held at every fault. */
    Workload delayed() throws ExecutionException, InterruptedException {
        String topic = topics.create("kafka-delayed", 1);
        return new Workload(
                topic,
                producer(topic, 1, /* delayed= */ true),
                groupMember(topic, CLASSIC_GROUP),
                STORED_ONCE,
                DELIVERED_LIVE);
    }

    Workload shareGroup() throws ExecutionException, InterruptedException {
        String topic = topics.create("kafka-share", PARTITIONS);
        List<AlterConfigOp> settings =
                List.of(
                        set("share.auto.offset.reset", "earliest"),
                        set("share.record.lock.duration.ms", "15000"),
                        set("share.delivery.count.limit", "10"));
        try (Admin admin = topics.admin()) {
            var group = new ConfigResource(ConfigResource.Type.GROUP, topic);
            admin.incrementalAlterConfigs(Map.of(group, settings)).all().get();
        }
        return new Workload(
                topic,
                idempotentProducer(topic, PARTITIONS),
                shareGroupMember(topic),
                STORED_IN_ORDER,
                STORED_ONCE,
                DELIVERED_LIVE);
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), OpType.SET);
    }

    /** Returns a producer that sends without waiting, so that a fault finds requests in flight. */
    Client idempotentProducer(String topic, int partitions) {
        return producer(topic, partitions, /* delayed= */ false);
    }

    private Client producer(String topic, int partitions, boolean delayed) {
        return (loop, recorder) -> {
            KafkaProducer<String, String> producer = newProducer(Map.of());
            try {
                loop.repeat(() -> send(producer, topic, partitions, delayed, recorder));
                producer.flush();
            } finally {
                producer.close(Duration.ZERO);
            }
        };
    }

    private static void send(
            KafkaProducer<String, String> producer,
            String topic,
            int partitions,
            boolean delayed,
            Recorder recorder) {
        int partition = recorder.sendCount() % partitions;
        Call call = recorder.begin(partition, NONE);
        ProducerRecord<String, String> record = record(topic, partition, call);
        if (delayed) {
            record.headers().add("mortise-delay-ms", DELAY_MILLIS.getBytes(UTF_8));
        }
        producer.send(
                record,
                (metadata, error) -> {
                    if (error == null) {
                        // A delayed record gets another offset when it is due.
                        call.end(Outcome.DONE, delayed ? NONE : metadata.offset());
                    } else {
                        // An earlier attempt may have been stored, so the outcome stays unknown.
                        recorder.failed(error);
                    }
                });
    }

    private Client transactionalProducer(String topic) {
        return (loop, recorder) -> {
            KafkaProducer<String, String> producer = newProducer(Map.of("transactional.id", topic));
            try {
                producer.initTransactions();
                loop.repeat(() -> transact(producer, topic, recorder));
            } finally {
                producer.close(Duration.ZERO);
            }
        };
    }

    private static void transact(
            KafkaProducer<String, String> producer, String topic, Recorder recorder) {
        int transaction = recorder.sendCount() / RECORDS_PER_TRANSACTION;
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) {
            calls.add(recorder.begin(i % PARTITIONS, transaction));
        }
        // The records must not appear unless the commit has been requested.
        calls.forEach(call -> call.end(Outcome.REFUSED));
        producer.beginTransaction();
        for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) {
            producer.send(record(topic, i % PARTITIONS, calls.get(i)));
        }
        producer.flush(); // An abort would discard the records that are not sent yet.
        if (transaction % ABORT_EVERY == 0) {
            producer.abortTransaction();
        } else {
            calls.forEach(call -> call.end(Outcome.UNKNOWN));
            producer.commitTransaction();
            calls.forEach(call -> call.end(Outcome.DONE));
        }
    }

    private static ProducerRecord<String, String> record(String topic, int partition, Call call) {
        return new ProducerRecord<>(
                topic, partition, "key-" + call.number() + call.padding(), call.value());
    }

    private KafkaProducer<String, String> newProducer(Map<String, ?> settings) {
        Map<String, Object> config = config(settings);
        config.put("enable.idempotence", true);
        config.put("delivery.timeout.ms", RETRY_MILLIS);
        config.put("max.block.ms", RETRY_MILLIS);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private Client groupMember(String topic, Map<String, ?> settings) {
        Map<String, Object> config = config(settings);
        config.put("group.id", topic);
        config.put("enable.auto.commit", false);
        config.put("auto.offset.reset", "earliest");
        config.put("isolation.level", "read_committed");
        return (loop, recorder) -> {
            var consumer =
                    new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
            try {
                consumer.subscribe(List.of(topic));
                loop.repeat(() -> pollAndCommit(consumer, recorder));
            } finally {
                consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
            }
        };
    }

    private static void pollAndCommit(KafkaConsumer<String, String> consumer, Recorder recorder) {
        rewindToCommittedOffsets(consumer);
        ConsumerRecords<String, String> records = consumer.poll(POLL);
        // A fetch from the object store may have only aborted batches and markers. The position
        // after them must be committed too, or the rewind would repeat that fetch for ever.
        if (records.nextOffsets().isEmpty()) {
            return;
        }
        Set<TopicPartition> settled = Set.of();
        try {
            consumer.commitSync(records.nextOffsets());
            settled = records.partitions();
        } catch (KafkaException e) {
            recorder.failed(e);
        }
        recordDeliveries(records, settled, recorder);
    }

    /**
     * A consumer keeps its position in memory, and its next commit would hide a lost one. After a
     * rewind, a lost commit shows as a second delivery of settled records.
     */
    private static void rewindToCommittedOffsets(KafkaConsumer<String, String> consumer) {
        consumer.committed(consumer.assignment())
                .forEach(
                        (partition, committed) -> {
                            long offset = committed == null ? 0 : committed.offset();
                            if (offset < consumer.position(partition)) {
                                consumer.seek(partition, offset);
                            }
                        });
    }

    private Client shareGroupMember(String topic) {
        Map<String, Object> config =
                config(Map.of("group.id", topic, "share.acknowledgement.mode", "explicit"));
        return (loop, recorder) -> {
            var consumer =
                    new KafkaShareConsumer<>(
                            config, new StringDeserializer(), new StringDeserializer());
            try {
                consumer.subscribe(List.of(topic));
                loop.repeat(() -> pollAndAccept(consumer, recorder));
            } finally {
                consumer.close(CLOSE_TIMEOUT);
            }
        };
    }

    private static void pollAndAccept(
            KafkaShareConsumer<String, String> consumer, Recorder recorder) {
        ConsumerRecords<String, String> records = consumer.poll(POLL);
        Set<TopicPartition> settled = new HashSet<>();
        try {
            records.forEach(consumer::acknowledge);
            consumer.commitSync(CLOSE_TIMEOUT)
                    .forEach(
                            (partition, error) ->
                                    error.ifPresentOrElse(
                                            recorder::failed,
                                            () -> settled.add(partition.topicPartition())));
        } finally {
            recordDeliveries(records, settled, recorder);
        }
    }

    private static void recordDeliveries(
            ConsumerRecords<String, String> records,
            Set<TopicPartition> settled,
            Recorder recorder) {
        for (ConsumerRecord<String, String> record : records) {
            var partition = new TopicPartition(record.topic(), record.partition());
            recorder.delivered(
                    record.value(),
                    record.partition(),
                    record.offset(),
                    settled.contains(partition));
        }
    }
}
