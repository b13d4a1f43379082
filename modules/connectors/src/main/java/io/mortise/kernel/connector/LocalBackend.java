// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.position.Chunks;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transaction;
import io.mortise.kernel.position.TransactionalProducer;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.connector.Journal;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;

/** The backend on the active node, also for the requests of tasks on other nodes. */
final class LocalBackend implements TaskBackend {
    private final ConnectorDefinition definition;
    private final ConnectorServices services;
    private final ConnectorStores stores;
    private final BrokerIdentity identity;
    private final Positions positions;
    private final TenantId tenant;
    private final ReentrantLock lock = new ReentrantLock();

    /** The epochs by the name of the positions that they fence. Guarded by {@link #lock}. */
    private final Map<String, Long> epochs = new HashMap<>();

    LocalBackend(
            ConnectorDefinition definition,
            ConnectorServices services,
            ConnectorStores stores,
            BrokerIdentity identity) {
        this.definition = definition;
        this.services = services;
        this.stores = stores;
        this.identity = identity;
        this.positions = stores.positions();
        this.tenant = definition.tenant();
    }

    LinkTasks links() {
        return stores.links();
    }

    @Override
    public long epoch(String name) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            Long epoch = epochs.get(name);
            if (epoch == null) {
                epoch = TaskGroup.await(positions.begin(tenant, name));
                epochs.put(name, epoch);
            }
            return epoch;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public String brokerId() throws InterruptedException {
        return TaskGroup.await(identity.idFor(definition.name()));
    }

    @Override
    public Map<String, String> read(String name) {
        return SinkPositions.withoutState(positions, tenant, name);
    }

    @Override
    public Map<String, String> readSettled(long epoch) throws InterruptedException {
        return TaskGroup.await(positions.readSettled(tenant, definition.name(), epoch));
    }

    @Override
    public CompletionStage<Void> write(
            String name, long epoch, Map<String, ? extends @Nullable String> changes) {
        return positions.write(tenant, name, epoch, changes);
    }

    @Override
    public Chunks chunks(long epoch) {
        return positions.chunks(tenant, definition.name(), epoch);
    }

    @Override
    public Topic createTopic(TopicSpec spec, Creation creation) throws InterruptedException {
        BrokerTopics topics = services.topics();
        Topic created =
                TaskGroup.await(
                        switch (creation) {
                            case EXPLICIT -> topics.create(spec);
                            case AUTOMATIC -> topics.createAutomatically(tenant, spec.name());
                            case FOR_COPY -> topics.createForCopy(spec);
                        });
        TaskGroup.await(created.opened());
        return created;
    }

    @Override
    public Appends append(boolean counted) {
        return new LocalAppends(null, stores.retained(), counted ? this::count : _ -> {});
    }

    private void count(AppendedOffsets appended) {
        appended.forEachBatch(
                (partition, records) ->
                        stores.writes().add(definition.name(), partition.topic().id(), records));
    }

    @Override
    public Producer producer(long epoch) {
        TransactionalProducer producer =
                stores.transactions().producer(tenant, definition.name(), epoch);
        return new Producer() {
            @Override
            public Appends begin(Collection<Partition> partitions) throws InterruptedException {
                Transaction transaction = TaskGroup.await(producer.begin());
                try {
                    TaskGroup.await(
                            transaction.enlist(partitions.stream().map(PartitionKey::of).toList()));
                } catch (InterruptedException | RuntimeException e) {
                    transaction.abort();
                    throw e;
                }
                return new LocalAppends(transaction, stores.retained(), LocalBackend.this::count);
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public Journal journal(TaskGroup group, String name) {
        return ConnectorJournal.open(group, name);
    }

    @Override
    public RetentionHold hold(Partition partition, long offset, RetentionHold.Holder holder) {
        return partition.hold(offset, RetentionHold.Policy.DROP_OLDEST, holder);
    }

    @Override
    public void sync() {
        // The partitions are the logs themselves.
    }
}
