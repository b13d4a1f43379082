// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Schedules each {@link DueMessageAppender}: it runs when its first message is due and the batches
 * of other outlets leave enough memory. Outlets run in turn, so a partition with millions of due
 * messages does not starve the others. MQTT and AMQP messages are an exception: {@link DueRounds}
 * keeps their order. Confined to the serial executor of its {@link HeldMessageStore}.
 */
final class DueMessageScheduler {
    /** The maximum wait before the wall clock is read again, in case it was adjusted. */
    private static final long CLOCK_CHECK_MILLIS = 1_000;

    /**
     * The minimum time between two timer runs. A batch costs two fsyncs and four records regardless
     * of its size, so messages that become due in quick succession are batched.
     */
    private static final long GATHER_MILLIS = 10;

    /** No further batch is started while the batches in progress have this total size. */
    private static final long MAX_ACTIVE_BYTES = 8 << 20;

    private final HeldMessageStore holding;
    private final Scheduler scheduler;
    private final Map<PartitionKey, DueMessageAppender> byPartition = new HashMap<>();
    private final Map<DueMessageAppender, Alarm> alarms = new HashMap<>();
    private final TreeSet<Alarm> alarmsByTime =
            new TreeSet<>(
                    Comparator.comparingLong(Alarm::dueMillis).thenComparingLong(Alarm::serial));
    private final ArrayDeque<Runnable> waitingForRoom = new ArrayDeque<>();
    private final Map<TenantId, DueRounds> rounds = new HashMap<>();
    private @Nullable Registration timer;
    private long timerMillis = Long.MAX_VALUE;
    private long turnedMillis;
    private long nextSerial;
    private long activeBytes;
    private boolean admitting;

    /** The time at which an idle outlet must run again. */
    private record Alarm(long dueMillis, long serial, DueMessageAppender outlet) {}

    DueMessageScheduler(HeldMessageStore holding, Scheduler scheduler) {
        this.holding = holding;
        this.scheduler = scheduler;
    }

    DueMessageAppender of(PartitionKey partition) {
        return byPartition.computeIfAbsent(
                partition, key -> new DueMessageAppender(holding, this, key));
    }

    DueRounds rounds(TenantId tenant) {
        return rounds.computeIfAbsent(tenant, _ -> new DueRounds(holding, this));
    }

    void requestRounds() {
        rounds.values().forEach(DueRounds::requestRound);
    }

    /** Returns the time up to which no idle appender has a due message. */
    long wokenUpToMillis() {
        return Math.min(turnedMillis, holding.nowMillis());
    }

    /** Reschedules a partition that may have a new earliest due time. */
    void schedule(PartitionKey partition) {
        DueMessageAppender outlet = of(partition);
        Entry first = outlet.idle() ? holding.index().firstDue(partition) : null;
        Alarm known = alarms.get(outlet);
        if (first == null || (known != null && known.dueMillis <= first.dueMillis())) {
            return;
        }
        if (known != null) {
            alarmsByTime.remove(known);
        }
        var alarm = new Alarm(first.dueMillis(), nextSerial++, outlet);
        alarms.put(outlet, alarm);
        alarmsByTime.add(alarm);
        if (alarm.dueMillis < timerMillis) {
            arm();
        }
    }

    /**
     * Continues immediately if a message was due at the last timer run, otherwise schedules the
     * partition.
     */
    void scheduleAfterBatch(PartitionKey partition) {
        Entry first = holding.index().firstDue(partition);
        if (first != null && first.dueMillis() <= wokenUpToMillis()) {
            of(partition).wake();
        } else {
            schedule(partition);
        }
    }

    /** Runs a task when memory is available, in the order of the requests. */
    void awaitRoom(Runnable task) {
        waitingForRoom.add(task);
        admit();
    }

    /**
     * Adjusts the total size of the batches in progress by {@code change}, which may be negative.
     */
    void addActiveBytes(long change) {
        activeBytes += change;
        admit();
    }

    private void admit() {
        if (admitting) {
            return;
        }
        admitting = true;
        try {
            while (activeBytes < MAX_ACTIVE_BYTES && !waitingForRoom.isEmpty()) {
                waitingForRoom.remove().run();
            }
        } finally {
            admitting = false;
        }
    }

    /** Removes the outlets of deleted topics. A batch in progress finishes on its own. */
    void removeDeleted() {
        byPartition.keySet().removeIf(key -> holding.topic(key) == null);
        alarms.keySet().removeIf(outlet -> holding.topic(outlet.partition()) == null);
        alarmsByTime.removeIf(alarm -> !alarms.containsKey(alarm.outlet));
    }

    void close() {
        stopTimer();
        byPartition.values().forEach(DueMessageAppender::abandonPlace);
    }

    private void stopTimer() {
        if (timer != null) {
            timer.close();
            timer = null;
        }
    }

    private void arm() {
        stopTimer();
        timerMillis = alarmsByTime.isEmpty() ? Long.MAX_VALUE : alarmsByTime.first().dueMillis;
        long now = holding.nowMillis();
        long gathering = Math.min(turnedMillis + GATHER_MILLIS - now, GATHER_MILLIS);
        long wait = Math.clamp(Math.max(timerMillis - now, gathering), 0, CLOCK_CHECK_MILLIS);
        if (wait == 0) {
            holding.serialExecutor().execute(this::turn);
        } else if (!alarmsByTime.isEmpty()) {
            timer =
                    scheduler.schedule(
                            () -> holding.serialExecutor().execute(this::turn),
                            TimeUnit.MILLISECONDS.toNanos(wait));
        }
    }

    private void turn() {
        long now = holding.nowMillis();
        while (!alarmsByTime.isEmpty() && alarmsByTime.first().dueMillis <= now) {
            DueMessageAppender outlet = alarmsByTime.removeFirst().outlet;
            alarms.remove(outlet);
            turnedMillis = now;
            outlet.wake();
        }
        arm();
    }
}
