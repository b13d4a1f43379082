// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Kafka transactions: committed and aborted ones from both runs, and one that is open when the
 * broker is killed. Each has a record, a delayed record and a group offset. Since 0.4.0.
 */
final class KeptTransactions implements KeptFeature {
    private static final String TOPIC = "payments";
    private static final String DELAYED_TOPIC = "receipts";
    private static final String GROUP = "accountants";
    private static final String FINISHED_ID = "finished";
    private static final String OPEN_ID = "unfinished";
    private static final int TIMEOUT_MILLIS = 900_000;
    private static final long COMMITTED_OFFSET = 3;

    private final BrokerProcess broker;
    private final KafkaClients kafka;

    KeptTransactions(BrokerProcess broker) {
        this.broker = broker;
        this.kafka = new KafkaClients(broker);
    }

    @Override
    public void fill() {
        new AdminClient(broker).createTopic(TOPIC);
        new AdminClient(broker).createTopic(DELAYED_TOPIC);
        try (var producer = producer(FINISHED_ID)) {
            begin(producer, "committed 1", 1);
            producer.commitTransaction();
            begin(producer, "aborted 1", 2);
            producer.abortTransaction();
        }
    }

    @Override
    public void fillMore() {
        try (var producer = producer(FINISHED_ID)) {
            begin(producer, "committed 2", COMMITTED_OFFSET);
            producer.commitTransaction();
            begin(producer, "aborted 2", COMMITTED_OFFSET + 1);
            producer.abortTransaction();
        }
        KafkaProducer<String, String> open = producer(OPEN_ID);
        try {
            begin(open, "open", COMMITTED_OFFSET + 2);
        } finally {
            open.close(Duration.ZERO); // A graceful close would abort the transaction.
        }
        try (var producer = kafka.producer(Map.of())) {
            producer.send(new ProducerRecord<>(TOPIC, "plain"));
        }
    }

    private KafkaProducer<String, String> producer(String id) {
        var producer =
                kafka.producer(
                        Map.of("transactional.id", id, "transaction.timeout.ms", TIMEOUT_MILLIS));
        producer.initTransactions();
        return producer;
    }

    private void begin(KafkaProducer<String, String> producer, String value, long groupOffset) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TOPIC, value));
        var delayed = new ProducerRecord<String, String>(DELAYED_TOPIC, value);
        delayed.headers().add("mortise-delay-ms", "1".getBytes(UTF_8));
        producer.send(delayed);
        try (var consumer = kafka.consumer(Map.of("group.id", GROUP))) {
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(groupOffset)),
                    consumer.groupMetadata());
        }
        producer.flush();
    }

    @Override
    public void check() throws Exception {
        List<ConsumerRecord<String, String>> all = KafkaRead.all(broker.bootstrap(), TOPIC);
        assertThat(all)
                .extracting(ConsumerRecord::value)
                .containsExactly(
                        "committed 1", "aborted 1", "committed 2", "aborted 2", "open", "plain");
        List<String> visible = kafka.committed(TOPIC);
        TransactionDescription open;
        try (Admin admin = kafka.admin()) {
            var described = admin.describeTransactions(List.of(FINISHED_ID, OPEN_ID)).all().get();
            assertThat(described.get(FINISHED_ID).state())
                    .isEqualTo(TransactionState.COMPLETE_ABORT);
            open = described.get(OPEN_ID);
        }
        assertThat(open.transactionTimeoutMs()).isEqualTo(TIMEOUT_MILLIS);
        // In an older fixture the transaction has timed out, and the broker aborts it by itself.
        if (System.currentTimeMillis() < all.getFirst().timestamp() + TIMEOUT_MILLIS) {
            assertThat(open.state()).isEqualTo(TransactionState.ONGOING);
            assertThat(visible).containsExactly("committed 1", "committed 2");
        }
        // A new producer with the same id aborts the transaction if it is still open.
        try (var producer = producer(OPEN_ID)) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, "later"));
            producer.commitTransaction();
        }
        checkAgain();
    }

    @Override
    public void checkAgain() {
        assertThat(kafka.committedThrough(TOPIC, "later"))
                .containsExactly("committed 1", "committed 2", "plain", "later");
        assertThat(kafka.committedThrough(DELAYED_TOPIC, "committed 2"))
                .containsExactly("committed 1", "committed 2");
        var partition = new TopicPartition(TOPIC, 0);
        try (var consumer = kafka.consumer(Map.of("group.id", GROUP))) {
            assertThat(consumer.committed(Set.of(partition)).get(partition).offset())
                    .isEqualTo(COMMITTED_OFFSET);
        }
    }
}
