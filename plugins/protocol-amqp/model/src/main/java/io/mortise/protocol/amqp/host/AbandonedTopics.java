// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Deletes the topics of deleted exchanges once they are empty. A topic stays if its settings differ
 * from those that this plugin gave it. That includes a topic with another reader, because the
 * broker then changes its {@code retention.mode}.
 */
final class AbandonedTopics implements Registration {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedTopics.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<TenantId, VirtualHost> hosts;
    private final Topics topics;
    private final Scheduler scheduler;
    private final Registration sweeps;
    private volatile boolean closed;

    /** Found by the last sweep. Waiting for the next one lets appends that are in flight arrive. */
    private Set<TopicId> candidates = Set.of();

    /** Starts sweeping the virtual hosts of a concurrent map, whose exchanges must be loaded. */
    AbandonedTopics(Map<TenantId, VirtualHost> hosts, Topics topics, Scheduler scheduler) {
        this.hosts = hosts;
        this.topics = topics;
        this.scheduler = scheduler;
        this.sweeps = scheduler.repeat(this::sweep, PERIOD_NANOS);
    }

    private void sweep() {
        Set<TopicId> found = new HashSet<>();
        hosts.forEach(
                (tenant, host) -> {
                    for (Topic topic : topics.all(tenant)) {
                        String exchange = Addresses.exchangeOfTopic(topic.name());
                        if (exchange != null
                                && host.table().exchange(exchange) == null
                                && host.ledHere(exchange)
                                && isUnused(topic)) {
                            found.add(topic.id());
                            if (candidates.contains(topic.id())) {
                                delete(host, exchange, topic);
                            }
                        }
                    }
                });
        candidates = found;
    }

    private static boolean isUnused(Topic topic) {
        Partition partition = topic.partitionCount() == 1 ? topic.partition(0) : null;
        return partition != null
                && partition.logStartOffset() == partition.logEndOffset()
                && !partition.generations().isEmpty() // The offsets of a closed log say nothing.
                && topic.configs()
                        .equals(BoundFilters.topicSpec(topic.tenant(), topic.name()).configs());
    }

    private void delete(VirtualHost host, String exchange, Topic topic) {
        try {
            host.unlessExchangeExists(
                            exchange,
                            scheduler::execute,
                            () ->
                                    !closed && isUnused(topic)
                                            ? topics.deleteIfUnneeded(topic.id())
                                            : CompletableFuture.completedFuture(null))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            LOG.debug("Cannot delete topic '{}' of a deleted exchange; retrying", topic.name(), e);
        }
    }

    @Override
    public void close() {
        closed = true;
        sweeps.close();
    }
}
