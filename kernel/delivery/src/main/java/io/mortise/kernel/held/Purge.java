// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.TopicId;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Drops the messages that a topic held when the purge began. Each step waits until the previous one
 * is durable, so that millions of deletions neither fill the heap nor block the executor. Confined
 * to the serial executor of its {@link HeldMessageStore}.
 */
final class Purge {
    private static final int MESSAGES_PER_STEP = 8_192;

    private final HeldMessageStore holding;
    private final Predicate<Entry> selected;
    private final long endId;
    private final ArrayDeque<PartitionKey> partitions;
    private final CompletableFuture<Long> result = new CompletableFuture<>();
    private long lastId = IdTable.NO_ID;
    private long dropped;

    private Purge(HeldMessageStore holding, TopicId topic, Predicate<Entry> selected) {
        this.holding = holding;
        this.selected = selected;
        this.endId = holding.nextId();
        this.partitions = new ArrayDeque<>(holding.index().partitions(topic));
    }

    /** Completes with the number of dropped messages when their deletion is durable. */
    static CompletableFuture<Long> run(
            HeldMessageStore holding, TopicId topic, Predicate<Entry> selected) {
        var purge = new Purge(holding, topic, selected);
        purge.step();
        return purge.result;
    }

    private void step() {
        for (int seen = 0; seen < MESSAGES_PER_STEP && !partitions.isEmpty(); seen++) {
            Entry entry = holding.index().higher(partitions.element(), lastId);
            if (entry == null || entry.id() >= endId) {
                partitions.remove();
                lastId = IdTable.NO_ID;
                continue;
            }
            lastId = entry.id();
            if (selected.test(entry)) {
                holding.drop(entry);
                dropped++;
            }
        }
        holding.trim();
        holding.whenDurable(this::stepDurable, result::completeExceptionally);
    }

    private void stepDurable() {
        if (partitions.isEmpty()) {
            result.complete(dropped);
        } else {
            step();
        }
    }
}
