// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.append.StampedAppend;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Appends the due MQTT and AMQP messages of one tenant in the order of their due times and ids,
 * across partitions. Confined to the serial executor of its {@link HeldMessageStore}.
 *
 * <p>A round takes the earliest messages of all partitions, at most one batch for each. When all
 * batches are announced and read, they get one {@link OrderStamp} with a rank for each message, by
 * which readers merge them. The next round begins when all are durable, so every partition takes
 * part in it again. A partition that fails or stalls drops out, and only its messages can be
 * overtaken.
 */
final class DueRounds {
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_PARTITIONS = 128;
    private static final long STALL_MILLIS = 5_000;

    private final HeldMessageStore holding;
    private final DueMessageScheduler scheduler;
    private final Set<DueMessageAppender> waiting = new LinkedHashSet<>();

    /** The appenders of the current round. */
    private final Set<DueMessageAppender> members = new LinkedHashSet<>();

    /** The members that have yet to read their batch. */
    private final Set<DueMessageAppender> reading = new HashSet<>();

    private boolean requested;
    private @Nullable Registration stallTimer;
    private long round;

    DueRounds(HeldMessageStore holding, DueMessageScheduler scheduler) {
        this.holding = holding;
        this.scheduler = scheduler;
    }

    /** Enters an appender for the next round. */
    void join(DueMessageAppender appender) {
        waiting.add(appender);
        requestRound();
    }

    /** Queues a round behind the appenders that the last timer run has woken. */
    void requestRound() {
        if (!requested && members.isEmpty() && !waiting.isEmpty() && holding.retained() != null) {
            requested = true;
            holding.serialExecutor()
                    .execute(
                            () -> {
                                long dueMillis = scheduler.wokenUpToMillis();
                                scheduler.awaitRoom(() -> begin(dueMillis));
                            });
        }
    }

    private void begin(long dueMillis) {
        // Interrupted batches are older than any message in the index.
        waiting.stream()
                .filter(it -> !it.batch().isEmpty())
                .limit(MAX_PARTITIONS)
                .forEach(members::add);
        if (members.isEmpty()) {
            takeDue(dueMillis);
        }
        waiting.removeAll(members);
        reading.addAll(members);
        requested = false;
        List.copyOf(members).forEach(DueMessageAppender::beginBatch);
        requestRound();
    }

    private void takeDue(long dueMillis) {
        var heads = new PriorityQueue<>(HeldIndex.BY_DUE_TIME);
        Map<PartitionKey, DueMessageAppender> appenders = new HashMap<>();
        for (DueMessageAppender appender : List.copyOf(waiting)) {
            Entry head = head(appender, dueMillis);
            if (head == null || !appender.isAvailable()) {
                waiting.remove(appender);
                appender.pause();
            } else {
                heads.add(head);
                appenders.put(appender.partition(), appender);
            }
        }
        long bytes = 0;
        for (int count = 0;
                !heads.isEmpty()
                        && count < OrderStamp.MAX_RANK
                        && bytes < MAX_BYTES
                        && members.size() < MAX_PARTITIONS;
                count++) {
            Entry entry = heads.remove();
            DueMessageAppender appender = Objects.requireNonNull(appenders.get(entry.partition()));
            if (!appender.take(entry)) {
                return;
            }
            members.add(appender);
            bytes += entry.bytes();
            Entry next = head(appender, dueMillis);
            if (next != null) {
                heads.add(next);
            }
        }
    }

    private @Nullable Entry head(DueMessageAppender appender, long dueMillis) {
        Entry first = holding.index().firstDue(appender.partition());
        return first != null && holding.isOrdered(first) && first.dueMillis() <= dueMillis
                ? first
                : null;
    }

    /** Called when a member has read its batch. */
    void ready(DueMessageAppender member) {
        if (reading.remove(member) && reading.isEmpty() && !members.isEmpty()) {
            stamp();
        }
    }

    /** Called when an appender's batch is durable or must be retried. */
    void leave(DueMessageAppender appender) {
        members.remove(appender);
        ready(appender);
        if (members.isEmpty() && stallTimer != null) {
            stallTimer.close();
            stallTimer = null;
        }
        requestRound();
    }

    private void stamp() {
        List<Entry> entries =
                members.stream()
                        .flatMap(it -> it.batch().stream())
                        .sorted(HeldIndex.BY_DUE_TIME)
                        .toList();
        Map<Long, Integer> ranks = new HashMap<>();
        int rank = 0;
        for (int i = 0; i < entries.size(); i++) {
            if (i > 0 && !entries.get(i).partition().equals(entries.get(i - 1).partition())) {
                rank = Math.min(rank + 1, OrderStamp.MAX_RANK);
            }
            ranks.put(entries.get(i).id(), rank);
        }
        List<StampedAppend> places = new ArrayList<>();
        members.forEach(
                it -> places.add(it.place(ranks.getOrDefault(it.batch().getFirst().id(), 0))));
        long stamp = StampedAppend.stamp(holding.order(), places, rank);
        long number = ++round;
        stallTimer = holding.later(() -> dropStalled(number), STALL_MILLIS);
        List.copyOf(members).forEach(it -> it.appendStamped(stamp, ranks));
    }

    private void dropStalled(long number) {
        if (number == round && reading.isEmpty()) {
            members.clear();
            requestRound();
        }
    }
}
