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
 * Compares the partitions with {@code __transaction_state} before anybody is served. They differ
 * after the restore of a backup, which has copied them at different moments, and where a topic of
 * weak durability has lost a marker. Any thread.
 */
final class TransactionRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionRecovery.class);

    /**
     * What has to be mended.
     *
     * @param aborts of transactions that are open in a partition, and that no coordinator would end
     * @param overtaken transactional ids of whose producer a partition knows a later epoch: it
     *     would refuse the epochs that come next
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
     * @param states of all transactional ids of the tenant
     * @param topics all of the tenant; partitions that are not open are passed over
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

    /** The marker that aborts what a producer has open in one partition, and changes no epoch. */
    static TransactionEnd abortOf(Partition.Producer producer) {
        return new TransactionEnd(
                producer.id(),
                producer.epoch(),
                false,
                Math.max(0, producer.coordinatorEpoch()),
                0);
    }

    /** Whether the open transaction is a Kafka client's: the broker's own number no batches. */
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
                    "{}: the transaction of producer {} from offset {} on is aborted: its"
                            + " coordinator does not know it",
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
