// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.TransactionEnd;
import io.mortise.spi.broker.Topic;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the partitions with {@code __transaction_state} before requests are served. They can
 * differ after a backup that copied them at different times is restored, or if a topic with weak
 * durability lost a marker. Thread-safe.
 */
final class TransactionRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionRecovery.class);

    /**
     * The inconsistencies to repair.
     *
     * @param aborts markers for transactions that are open in a partition and that the coordinator
     *     would never end
     * @param overtaken transactional ids whose producer has a later epoch in a partition, which
     *     would therefore refuse the next epochs
     */
    record Findings(List<Abort> aborts, Set<String> overtaken) {}

    record Abort(TopicPartition partition, TransactionEnd marker) {}

    private final Map<String, TxnTransitMetadata> states;
    private final Map<Long, String> idsByProducer = new HashMap<>();
    private final Findings findings = new Findings(new ArrayList<>(), new HashSet<>());

    private TransactionRecovery(Map<String, TxnTransitMetadata> states) {
        this.states = states;
        states.forEach((id, state) -> idsByProducer.put(state.producerId(), id));
    }

    /**
     * Finds the inconsistencies of one tenant.
     *
     * @param states the states of all transactional ids of the tenant
     * @param topics all topics of the tenant; partitions that are not open are skipped
     */
    static Findings compare(Map<String, TxnTransitMetadata> states, Collection<Topic> topics) {
        var recovery = new TransactionRecovery(states);
        for (Topic topic : topics) {
            for (int i = 0; i < topic.partitionCount(); i++) {
                Partition partition = topic.partition(i);
                if (partition != null) {
                    var name = new TopicPartition(topic.name(), i);
                    partition.producers().forEach(it -> recovery.compare(name, it));
                }
            }
        }
        return recovery.findings;
    }

    /**
     * Returns a marker that aborts the producer's open transaction in one partition without
     * changing an epoch.
     */
    static TransactionEnd abortOf(Partition.Producer producer) {
        return new TransactionEnd(
                producer.id(),
                producer.epoch(),
                false,
                Math.max(0, producer.coordinatorEpoch()),
                0);
    }

    /**
     * Returns true if the producer has an open transaction of a Kafka client. The broker's own
     * transactions have no sequence numbers.
     */
    static boolean openByClient(TopicPartition partition, Partition.Producer producer) {
        return producer.transactionStartOffset() >= 0
                && (producer.lastSequence() >= 0
                        || partition.topic().equals(GroupCoordinators.OFFSETS_TOPIC));
    }

    private void compare(TopicPartition partition, Partition.Producer producer) {
        String id = idsByProducer.get(producer.id());
        TxnTransitMetadata state = id == null ? null : states.get(id);
        if (state != null && producer.epoch() > state.producerEpoch()) {
            findings.overtaken().add(id);
        }
        if (openByClient(partition, producer)
                && (state == null || !willEnd(state, partition, producer))) {
            LOG.warn(
                    "Partition {}: aborting the transaction of producer {} that starts at "
                            + "offset {}, because the coordinator has no record of it",
                    partition,
                    producer.id(),
                    producer.transactionStartOffset());
            findings.aborts().add(new Abort(partition, abortOf(producer)));
        }
    }

    private static boolean willEnd(
            TxnTransitMetadata state, TopicPartition partition, Partition.Producer producer) {
        boolean raised =
                TransactionRules.prepared(state)
                        && state.clientTransactionVersion().supportsEpochBump();
        return state.topicPartitions().contains(partition)
                && producer.epoch() == state.producerEpoch() - (raised ? 1 : 0);
    }
}
