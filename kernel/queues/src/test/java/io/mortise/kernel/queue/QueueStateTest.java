// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.delivery.MemoryTopics.MemoryTopic;
import io.mortise.kernel.state.StateRecords;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueCounts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Objects;
import java.util.Random;

/** The log of the queues' own state, on a disk that fails. */
@Tag("no-rerun")
class QueueStateTest {
    /** Its states are read again after it failed, until that succeeds: nobody starts the broker. */
    @Test
    void isNotedThoughItCouldNotBeReadForAWhile() {
        var world = new QueueWorld();
        world.topics.add("a", 1);
        Queue queue = world.declare("q", "a/#");
        world.topics.failSoon(new Random(1)); // only the queue's shard has anything yet
        world.topics.failReads(3);
        MemoryTopic log = Objects.requireNonNull(world.topics.named("__mortise_queues"));
        log.partitions().forEach(each -> each.cold = true); // as after a log was opened anew
        var consumer = new TestConsumer(world, queue, 10);
        world.published("a/1", "m");
        world.run(100);
        consumer.consumer.acknowledge(consumer.tag("m"));
        var settled = consumer.consumer.settled();
        world.run(1_000);
        assertThat(settled.toCompletableFuture()).isNotDone();
        world.run(10_000);
        assertThat(settled.toCompletableFuture()).isDone();
        world.crash();
        QueueCounts counts = world.counts(world.find("q"));
        assertThat(counts.ready() + counts.inFlight()).isZero();
    }

    /** A queue notes itself whole now and then, which makes void what it noted before. */
    @Test
    void ofABusyQueueLittleIsReadAgain() {
        var world = new QueueWorld();
        world.topics.add("a", 1);
        var consumer = new TestConsumer(world, world.declare("q", "a/#"), 10);
        for (int i = 0; i < 500; i++) {
            world.published("a/1", "m" + i);
            world.run(5);
            consumer.consumer.acknowledge(consumer.tag("m" + i));
        }
        world.published("a/1", "left");
        world.run(100);
        MemoryTopic log = Objects.requireNonNull(world.topics.named("__mortise_queues"));
        assertThat(records(log)).isGreaterThan(500);
        log.partitions().forEach(MemoryPartition::compactKeys);
        assertThat(records(log)).isLessThan(100);
        world.crash();
        assertThat(world.counts(world.find("q")).ready()).isEqualTo(1);
    }

    @Test
    void wildcardQueuesReserveMemoryForAStartAndAreResumedInBatches() {
        var world = new QueueWorld();
        world.topics.add("a", 508);
        int queues = 40;
        for (int i = 0; i < queues; i++) {
            world.declare("q" + i, "+/" + i);
        }
        world.run(11_000);
        assertThat(world.registry.recoveryBytes()).isEqualTo(queues * 500L * 96);
        for (int i = 0; i < queues; i++) {
            world.published("a/" + i, "m");
        }

        world.crash();

        for (int i = 0; i < queues; i++) {
            assertThat(world.counts(world.find("q" + i)).ready()).isOne();
            world.await(world.find("q" + i).delete(false, false, world.loop));
        }
        assertThat(world.registry.recoveryBytes()).isZero();
    }

    @Test
    void manyQueuesShareOnePassOverTheLogAtAStart() {
        var world = new QueueWorld();
        world.minIndexedRecords = 1_024;
        world.topics.add("a", 1);
        int queues = 500;
        for (int i = 0; i < queues; i++) {
            world.declare("q" + i, "a/" + i);
        }
        world.published("a/nobody", "1", "2", "3");
        world.published("a/7", "m");
        Objects.requireNonNull(world.topics.named("a")).partitions().forEach(it -> it.cold = true);

        world.crash();

        for (int i = 0; i < queues; i++) {
            assertThat(world.counts(world.find("q" + i)).ready()).isEqualTo(i == 7 ? 1 : 0);
        }
        assertThat(world.metrics.count("mortise_postings_read_records_total")).isOne();
    }

    /** How far idle queues have looked is noted for all of them at once. */
    @Test
    void whatOthersGetHasIdleQueuesNoteNothing() {
        var world = new QueueWorld();
        world.topics.add("a", 1);
        for (int i = 0; i < 100; i++) {
            world.declare("q" + i, "a/" + i);
        }
        MemoryTopic log = Objects.requireNonNull(world.topics.named("__mortise_queues"));
        world.run(10_000);
        int before = records(log);
        publishToNobody(world, 3);
        assertThat(records(log) - before).isBetween(1, 3 * StateRecords.SHARDS);
        world.published("a/7", "left");
        before = records(log);
        publishToNobody(world, 3);
        assertThat(records(log) - before).isLessThanOrEqualTo(3 * (StateRecords.SHARDS + 1));
        world.crash();
        world.published("a/8", "new");
        for (int i = 0; i < 100; i++) {
            long ready = world.counts(world.find("q" + i)).ready();
            assertThat(ready).isEqualTo(i == 7 || i == 8 ? 1 : 0);
        }
    }

    private static void publishToNobody(QueueWorld world, int times) {
        String[] payloads = new String[12_000];
        Arrays.fill(payloads, "m");
        for (int i = 0; i < times; i++) {
            world.published("a/nobody", payloads);
            world.run(10_000);
        }
    }

    private static int records(MemoryTopic log) {
        return log.partitions().stream().mapToInt(MemoryPartition::valueCount).sum();
    }
}
