// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.sink;

import static io.mortise.connector.redis.client.RedisClient.bytes;
import static io.mortise.connector.redis.client.RedisClient.text;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.TaskContext;

import redis.clients.jedis.Protocol.Command;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stores the next offset of each partition in a Redis hash. One key per partition holds the epoch
 * of the latest task. Transactions WATCH that key, which fences earlier tasks.
 */
final class Positions {
    private static final String PREFIX = "mortise:";

    private final RedisClient client;
    private final TaskContext context;
    private final byte[] offsets;

    Positions(RedisClient client, TaskContext context) {
        this.client = client;
        this.context = context;
        this.offsets = bytes(PREFIX + "offsets:" + context.qualifiedName());
    }

    /** Returns the next offset of each of the connector's partitions. */
    Map<SinkPartition, Long> read() throws RetriableException {
        Map<SinkPartition, Long> next = new HashMap<>();
        List<?> fields = (List<?>) client.ask(Command.HGETALL, offsets);
        for (int i = 0; fields != null && i < fields.size(); i += 2) {
            String name = text(fields.get(i));
            int dash = name.lastIndexOf('-');
            next.put(
                    new SinkPartition(
                            name.substring(0, dash), Integer.parseInt(name.substring(dash + 1))),
                    Long.parseLong(text(fields.get(i + 1))));
        }
        return next;
    }

    /**
     * Watches the epoch keys, so that the next transaction fails if a later task starts before it
     * commits.
     *
     * @throws RefusedException if a later task has already started
     */
    void watch(Collection<SinkPartition> partitions) throws RetriableException {
        if (partitions.isEmpty()) {
            return;
        }
        byte[][] keys = partitions.stream().map(this::epoch).toArray(byte[][]::new);
        client.ask(Command.WATCH, keys);
        for (Object epoch : (List<?>) client.ask(Command.MGET, keys)) {
            if (epoch != null && Long.parseLong(text(epoch)) > context.epoch()) {
                throw new RefusedException(
                        Reason.FENCED_EPOCH,
                        "a later task of connector " + context.connector() + " has taken over");
            }
        }
    }

    /** Queues commands that set the epoch of the partitions to this task's epoch. */
    void claim(Collection<SinkPartition> partitions) throws RetriableException {
        for (SinkPartition partition : partitions) {
            client.send(Command.SET, epoch(partition), bytes(context.epoch()));
        }
    }

    /** Queues commands that store the next offsets. */
    void move(Map<SinkPartition, Long> next) throws RetriableException {
        for (var entry : next.entrySet()) {
            client.send(
                    Command.HSET, offsets, bytes(name(entry.getKey())), bytes(entry.getValue()));
        }
    }

    /** Writes those of the positions that Redis no longer has. */
    void restore(Map<SinkPartition, Long> next) throws RetriableException {
        for (var entry : next.entrySet()) {
            client.send(
                    Command.HSETNX, offsets, bytes(name(entry.getKey())), bytes(entry.getValue()));
        }
        for (Object answer : client.answers()) {
            RedisClient.checked(answer);
        }
    }

    private byte[] epoch(SinkPartition partition) {
        return bytes(PREFIX + "epoch:" + context.qualifiedName() + ":" + name(partition));
    }

    static String name(SinkPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }
}
