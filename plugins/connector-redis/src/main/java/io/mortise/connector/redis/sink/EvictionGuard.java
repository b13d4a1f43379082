// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.sink;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Journal;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.TaskContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import redis.clients.jedis.Protocol.Command;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Protects a sink against a Redis that evicts its positions. A running task restores them. If they
 * disappear while no task runs, a journal in the broker shows that they existed.
 */
final class EvictionGuard {
    private static final Logger LOG = LoggerFactory.getLogger(EvictionGuard.class);
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final TaskContext context;
    private final Positions positions;
    private final Journal journal;
    private final boolean evicts;
    private final boolean hasEvicted;

    /** The names of the partitions that ever had a position. */
    private final Set<String> journaled = new HashSet<>();

    /** The positions of this task's partitions. */
    private final Map<SinkPartition, Long> current = new HashMap<>();

    /** The partitions that had a position once, but none when this task started. */
    private final Set<String> missing;

    private long refreshedNanos;

    EvictionGuard(
            TaskContext context,
            RedisClient client,
            Positions positions,
            List<SinkPartition> assigned,
            Map<SinkPartition, Long> stored)
            throws RetriableException {
        this.context = context;
        this.positions = positions;
        client.send(Command.INFO);
        // An access rule may forbid INFO, in which case the policy is unknown.
        List<String> info =
                client.answers().getLast() instanceof byte[] reply
                        ? RedisClient.text(reply).lines().toList()
                        : List.of();
        evicts = info.stream().anyMatch(it -> it.startsWith("maxmemory_policy:allkeys"));
        hasEvicted = info.stream().anyMatch(it -> it.matches("evicted_keys:[1-9].*"));
        refreshedNanos = context.plugin().clock().nanoTime();
        journal = context.journal("partitions");
        journal.read(entry -> journaled.add(RedisClient.text(entry)));
        missing = new HashSet<>(journaled);
        stored.keySet().forEach(it -> missing.remove(Positions.name(it)));
        Map<SinkPartition, Long> own = new HashMap<>(stored);
        own.keySet().retainAll(assigned);
        stored(own);
    }

    /** Records positions that were written to Redis. */
    void stored(Map<SinkPartition, Long> next) {
        current.putAll(next);
        for (SinkPartition partition : next.keySet()) {
            String name = Positions.name(partition);
            if (!journaled.contains(name)) {
                journal.append(RedisClient.bytes(name));
                journaled.add(name);
            }
        }
    }

    /**
     * Checks partitions before their records are written.
     *
     * @param idempotent whether writing all records again leads to the same data
     * @throws RefusedException if records would be repeated because of an eviction
     */
    void check(Set<SinkPartition> partitions, boolean idempotent) {
        for (SinkPartition partition : partitions) {
            String name = Positions.name(partition);
            if (missing.contains(name) && (evicts || hasEvicted) && !idempotent) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "Redis evicts keys and has lost the position of "
                                + name
                                + ", so its records would be delivered again. Set maxmemory-policy"
                                + " to noeviction or volatile-lru, then pause the connector and set"
                                + " its positions");
            }
            if (missing.remove(name)) {
                LOG.warn(
                        "Connector {}: Redis has lost the position of {}; writing it from the"
                                + " start",
                        context.connector(),
                        name);
            }
        }
    }

    /** Calls {@link #refresh} at most once a second. */
    void refreshIfDue() throws RetriableException {
        if (context.plugin().clock().nanoTime() - refreshedNanos >= REFRESH_NANOS) {
            refresh();
        }
    }

    /** Restores evicted positions, and marks their key as recently used. */
    void refresh() throws RetriableException {
        refreshedNanos = context.plugin().clock().nanoTime();
        if (evicts) {
            positions.restore(current);
        }
    }
}
