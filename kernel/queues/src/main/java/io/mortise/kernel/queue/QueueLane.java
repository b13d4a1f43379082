// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.DeliveryLoop;
import io.mortise.kernel.delivery.DeliveryLoops;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.LoopTurn;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.delivery.SerialExecutor;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.state.StateWriter;
import io.mortise.kernel.timer.TimerService;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Where some queues of one tenant live: a loop without a thread of its own, whose feeds read for
 * all of them at once. Everything of a queue happens here but the calls of its consumers.
 */
final class QueueLane {
    private static final int STRAGGLER_PARTITIONS = 4;
    private static final int RESTS = 64;

    /** Queues hold what they need; beyond a little, what else is there goes. */
    private static final Map<String, String> STRAGGLERS =
            Map.of(
                    "durability",
                    "DISK",
                    "retention.ms",
                    "-1",
                    "retention.bytes",
                    "33554432",
                    "segment.bytes",
                    "16777216",
                    "max.message.bytes",
                    "104857600");

    private final DeliveryServices services;
    private final LoopTurn turn;
    private final DeliveryLoop delivery;
    private final StateWriter<QueueRecord> notes;
    private final TimerService<Timed> times;
    private final TimerService<Timed> durations;
    private final LaneRetention holds = new LaneRetention(this);
    private final Set<QueuedMessage> reserved = new HashSet<>();
    private final TenantId tenant;
    private final StateLog<QueueRecord> log;
    private final Map<StateLog.Shard<QueueRecord>, IdleMark> idleMarks = new ConcurrentHashMap<>();
    private final QueueCounters counters;
    private final Consumer<String> freed;

    /** Lists of late, by a part of their hash. */
    private final Map<Integer, List<IdlePartition>> rests = new HashMap<>();

    private boolean creating;

    /**
     * @param freed told the key of a queue whose name is free again
     */
    QueueLane(
            DeliveryServices services,
            TenantId tenant,
            StateLog<QueueRecord> log,
            QueueCounters counters,
            Consumer<String> freed) {
        this.services = services;
        this.tenant = tenant;
        this.log = log;
        this.counters = counters;
        this.freed = freed;
        this.turn =
                new LoopTurn(new SerialExecutor(services.scheduler()::execute), services.buffers());
        this.delivery = new DeliveryLoops(services).committedDelivery(tenant, turn);
        this.notes = new StateWriter<>(log, turn);
        this.times =
                TimerService.atTimes(
                        services.clock(), services.scheduler(), turn.loop(), Timed::due);
        this.durations =
                TimerService.afterDurations(
                        services.clock(), services.scheduler(), turn.loop(), Timed::due);
    }

    DeliveryServices services() {
        return services;
    }

    LoopTurn turn() {
        return turn;
    }

    DeliveryLoop delivery() {
        return delivery;
    }

    StateWriter<QueueRecord> notes() {
        return notes;
    }

    /** One list for all queues that rest alike. */
    List<IdlePartition> shared(List<IdlePartition> rows) {
        return rests.merge(
                rows.hashCode() % RESTS, rows, (known, made) -> made.equals(known) ? known : made);
    }

    /** What all queues count together. */
    QueueCounters counters() {
        return counters;
    }

    /** The name of a queue is free again. */
    void free(String key) {
        freed.accept(key);
    }

    /** What its queues need of their topics. */
    LaneRetention holds() {
        return holds;
    }

    /** How far idle queues have looked, the one of this key among them. Any thread. */
    IdleMark idleMark(String key) {
        return idleMarks.computeIfAbsent(
                log.shard(key), shard -> new IdleMark(this, tenant, log, shard));
    }

    /** Notes that anew where it is worth it. */
    void moveIdleMarks() {
        idleMarks.values().forEach(IdleMark::move);
    }

    /** A partition that is led here, or null. */
    @Nullable Partition partition(PartitionKey key) {
        Topic topic = services.topics().find(key.topic());
        return topic == null ? null : topic.partition(key.index());
    }

    /** Where messages are kept that lay too far behind the others; null: soon. */
    @Nullable Topic stragglers() {
        Topic found = services.topics().find(TenantId.DEFAULT, TopicNames.STRAGGLERS);
        if (found == null && !creating) {
            creating = true;
            services.topics()
                    .create(
                            new TopicSpec(
                                    TenantId.DEFAULT,
                                    TopicNames.STRAGGLERS,
                                    STRAGGLER_PARTITIONS,
                                    STRAGGLERS,
                                    true))
                    .whenComplete((made, failed) -> execute(() -> creating = false));
        }
        return found;
    }

    /** What waits for a time of day. */
    TimerService<Timed> times() {
        return times;
    }

    /** What waits for so long. */
    TimerService<Timed> durations() {
        return durations;
    }

    /** Runs a task here, behind those that were given before. Any thread. */
    void execute(Runnable task) {
        turn.loop().execute(task);
    }

    /** Runs a task here after a while. Any thread. */
    void later(Runnable task, long nanos) {
        services.scheduler().schedule(() -> execute(task), nanos);
    }

    /** What is in {@link ReservedMessages} now. */
    Set<QueuedMessage> reserved() {
        return reserved;
    }
}
