// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.remote.TierService;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Origin;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.VolatileFileLayer;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A single node with tiered topics of one partition, whose disk can be copied. It knows what it has
 * acknowledged.
 */
final class TieredNode {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int MAX_STEPS = 1_000;

    private final VolatileFileLayer disk = new VolatileFileLayer(0);
    private final FakeClock clock;
    private final RandomGenerator random;
    private final SimulatedBucket bucket;
    private final boolean isCopy;

    /** The checksum of each acknowledged batch, by topic and base offset. */
    private final Map<String, TreeMap<Long, Integer>> acknowledged = new TreeMap<>();

    private @Nullable Life life;

    TieredNode(FakeClock clock, RandomGenerator random, SimulatedBucket bucket, boolean isCopy) {
        this.clock = clock;
        this.random = random;
        this.bucket = bucket;
        this.isCopy = isCopy;
    }

    /** Returns a stopped node with a snapshot of this one's disk. */
    TieredNode snapshot() {
        var copy = new TieredNode(clock, random, bucket, true);
        copy.disk.takeOver(disk);
        acknowledged.forEach(
                (topic, batches) -> copy.acknowledged.put(topic, new TreeMap<>(batches)));
        return copy;
    }

    /** Starts the node, after a power loss if it is running. */
    void restart() throws IOException {
        kill();
        disk.crash();
        bucket.startCopies(isCopy);
        life = new Life(disk, clock, random, 1, false, bucket);

        life.topicsByName().forEach(it -> await(it.opened()));
    }

    void kill() {
        if (life != null) {
            Life dying = life;
            LogWatch.over(_ -> dying.die()); // Its engine logs that it cannot close.
            life = null;
        }
    }

    Life life() {
        return requireNonNull(life);
    }

    TierService service() {
        return life().remote().service();
    }

    void runSeconds(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            clock.advanceNanos(STEP_NANOS);
            life().settle();
        }
    }

    /** Runs tasks until a request has completed, and leaves the others for later. */
    <T extends @Nullable Object> T await(CompletionStage<T> request) {
        CompletableFuture<T> result = request.toCompletableFuture();
        for (int steps = 0; !result.isDone(); ) {
            if (!life().runOne()) {
                assertThat(steps++).as("the time that a request takes").isLessThan(MAX_STEPS);
                clock.advanceNanos(STEP_NANOS);
            }
        }
        return result.join();
    }

    Topic topic(String name) {
        return requireNonNull(life().topics.find(TenantId.DEFAULT, name));
    }

    Partition partition(String topic) {
        return requireNonNull(topic(topic).partition(0));
    }

    /** Returns the prefix of a topic's objects. */
    String folder(String topic) {
        return "logs/" + topic(topic).id().uuid() + "/";
    }

    /** Appends a batch, and creates the topic if it does not exist. */
    void append(String topic) {
        if (acknowledged.putIfAbsent(topic, new TreeMap<>()) == null) {
            var configs =
                    Map.of(
                            "remote.storage.enable",
                            "true",
                            "local.retention.ms",
                            "0",
                            "retention.ms",
                            "-1",
                            "durability",
                            "DISK");
            await(life().topics.create(new TopicSpec(TenantId.DEFAULT, topic, 1, configs, false)));
        }
        ByteBuf batch =
                Batches.of(
                        random.nextLong(),
                        clock.wallMillis(),
                        1 + random.nextInt(3),
                        random.nextInt(200));
        var answer = new CompletableFuture<@Nullable Refusal>();
        long offset =
                partition(topic)
                        .append(
                                batch,
                                -1,
                                Origin.CLIENT,
                                AckLevel.DURABLE,
                                life().loop(0),
                                answer::complete)
                        .baseOffset();
        assertThat(await(answer)).isNull();
        requireNonNull(acknowledged.get(topic)).put(offset, Batches.crc(batch.nioBuffer(), 0));
    }

    /** Has retention delete all records of a topic, now and later. */
    void expire(String topic) {
        await(life().topics.alterConfig(topic(topic).id(), Map.of("retention.ms", "0")));
    }

    boolean has(String topic) {
        return acknowledged.containsKey(topic);
    }

    void delete(String topic) {
        acknowledged.remove(topic);
        await(life().topics.delete(topic(topic).id()));
    }

    /** Requires that every topic has exactly its acknowledged batches. */
    void checkRecords() throws IOException {
        for (var topic : acknowledged.entrySet()) {
            assertThat(readAll(partition(topic.getKey())))
                    .as(topic.getKey())
                    .isEqualTo(topic.getValue());
        }
    }

    /** Returns the checksum of each batch by its base offset. */
    Map<Long, Integer> readAll(Partition log) throws IOException {
        Map<Long, Integer> found = new TreeMap<>();
        for (long next = 0; next < log.highWatermark(); ) {
            var answer = new CompletableFuture<FetchedBatches>();
            log.read(
                    next,
                    2_000,
                    Visibility.COMMITTED,
                    life().loop(0),
                    (batches, refusal) -> {
                        if (batches == null) {
                            answer.completeExceptionally(requireNonNull(refusal).asException());
                        } else {
                            answer.complete(batches);
                        }
                    });
            try (FetchedBatches batches = await(answer)) {
                for (FetchedBatches.Part part : batches.parts()) {
                    ByteBuffer bytes = Batches.bytes(part);
                    for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeInBytes(bytes, at)) {
                        found.put(BatchHeader.baseOffset(bytes, at), Batches.crc(bytes, at));
                    }
                }
                next = batches.nextOffset();
            }
        }
        return found;
    }
}
