// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.TenantId;
import io.mortise.spi.queue.QueueLease;
import io.mortise.spi.queue.QueueLease.Outcome;
import io.mortise.spi.queue.QueueLease.Result;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

@Tag("no-rerun")
class LeasesTest {
    private static final long HOUR = 3_600_000;

    private final QueueWorld world = new QueueWorld();
    private final MemoryPartition log = world.topics.add("t", 1).partitions().getFirst();

    private void declare(QueueOptions options) {
        var spec = new QueueSpec(TenantId.DEFAULT, "q", true, options, Map.of());
        var source = new QueueSource(log.topic().id(), QueueSource.ALL);
        world.await(world.registry.topicQueues().declare(spec, source, _ -> 0, world.loop));
    }

    private TopicQueue queue() {
        return Objects.requireNonNull(world.registry.topicQueues().find(TenantId.DEFAULT, "q"));
    }

    /** Leases up to {@code count} messages with a consumer that is closed afterwards. */
    private TestConsumer lease(int count, long token, long millis) {
        var taker = new TestConsumer(world, queue(), count);
        world.run(100);
        taker.consumer.cancel();
        taker.got.forEach(it -> taker.consumer.lease(it.tag(), token, millis));
        taker.consumer.close();
        world.await(taker.consumer.settled());
        return taker;
    }

    private Result acknowledge(long offset, long token) {
        return world.await(
                queue().endLease(
                                new QueueLease(0, offset, token),
                                Outcome.ACKNOWLEDGED,
                                world.loop));
    }

    private Result renew(long offset, long token, long millis) {
        return world.await(
                queue().renewLease(new QueueLease(0, offset, token), millis, world.loop));
    }

    @Test
    void onlyTheCurrentTokenEndsALease() {
        declare(QueueOptions.DEFAULT);
        world.published("t/a", "0");
        lease(1, 1, 1000);
        world.run(2000);
        assertThat(acknowledge(0, 1)).isEqualTo(Result.EXPIRED);
        assertThat(lease(1, 2, HOUR).got.getFirst().returns()).isOne();
        world.crash();
        assertThat(acknowledge(0, 1)).isEqualTo(Result.EXPIRED);
        assertThat(acknowledge(0, 2)).isEqualTo(Result.APPLIED);
        world.crash();
        assertThat(acknowledge(0, 2)).isEqualTo(Result.ALREADY_SETTLED);
        assertThat(acknowledge(1, 2)).isEqualTo(Result.EXPIRED);
    }

    @Test
    void anInterruptedLeaseCountsAsNoReturnUnlessItIsRenewed() {
        declare(QueueOptions.DEFAULT.withDeliveryLimit(0));
        world.published("t/a", "0", "1");
        lease(2, 1, 20_000);
        world.crash();
        renew(1, 1, 1000);
        world.run(30_000);
        assertThat(lease(2, 2, 1000).payloads()).containsExactly("0");
        queue().interruptLeases();
        world.run(2000);
        assertThat(lease(2, 3, 1000).payloads()).containsExactly("0");
        world.run(2000);
        assertThat(lease(2, 4, 1000).payloads()).isEmpty();
    }

    @Test
    void theOrderHoldsAcrossAChangeOfOptionsAndACrash() {
        declare(QueueOptions.DEFAULT);
        world.published("t/a", "0");
        world.published("t/b", "1");
        world.published("t/c", "2");
        lease(1, 1, HOUR);
        world.await(
                queue().change(
                                QueueOptions.DEFAULT
                                        .withOrderedByKey(true)
                                        .withOrderHeader("group"),
                                world.loop));
        assertThat(lease(1, 2, HOUR).payloads()).isEmpty();
        world.crash();
        assertThat(lease(1, 2, HOUR).payloads()).isEmpty();
        acknowledge(0, 1);
        assertThat(lease(1, 2, HOUR).payloads()).containsExactly("1");
        assertThat(lease(1, 3, HOUR).payloads()).isEmpty();
        renew(1, 2, 0);
        assertThat(lease(9, 3, HOUR).payloads()).containsExactly("1", "2");
    }

    @Test
    void seekingAndALostEndOfTheLogDropLeases() {
        declare(QueueOptions.DEFAULT);
        world.published("t/a", "0", "1");
        lease(2, 1, HOUR);
        world.await(queue().seek(0, 0, world.loop));
        world.crash();
        assertThat(lease(2, 2, HOUR).payloads()).containsExactly("0", "1");
        log.loseEnd(1);
        world.crash();
        world.published("t/a", "new");
        assertThat(lease(2, 3, HOUR).payloads()).containsExactly("new");
    }

    /** With more than 64 messages left, a queue stores changes instead of its whole state. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void randomOperationsAndCrashesMatchAModel(int seed) {
        boolean ordered = seed % 2 == 0;
        declare(QueueOptions.DEFAULT.withDeliveryLimit(-1).withOrderedByKey(ordered));
        var random = new Random(seed);
        var waiting = new TreeSet<Long>();
        var leased = new TreeMap<Long, Long>();
        long end = 0;
        for (long step = 0; step < 100; step++) {
            switch (random.nextInt(5)) {
                case 0 -> {
                    for (int i = random.nextInt(80); i > 0; i--) {
                        waiting.add(end);
                        world.published("t/a", Long.toString(end++));
                    }
                }
                case 1 -> world.crash();
                case 2 -> {
                    boolean all = ordered && random.nextBoolean();
                    for (long offset : List.copyOf(leased.keySet())) {
                        if (all || random.nextInt(4) == 0) {
                            long token = Objects.requireNonNull(leased.remove(offset));
                            boolean released = random.nextBoolean() && waiting.add(offset);
                            assertThat(
                                            released
                                                    ? renew(offset, token, 0)
                                                    : acknowledge(offset, token))
                                    .isEqualTo(Result.APPLIED);
                        }
                    }
                }
                default -> {
                    int count = 1 + random.nextInt(100);
                    List<Long> expected =
                            waiting.stream()
                                    .limit(ordered && !leased.isEmpty() ? 0 : count)
                                    .toList();
                    assertThat(lease(count, step, HOUR).payloads())
                            .map(Long::valueOf)
                            .isEqualTo(expected);
                    for (long offset : expected) {
                        waiting.remove(offset);
                        leased.put(offset, step);
                    }
                }
            }
            assertThat(world.await(queue().positions(world.loop)).getFirst().unsettled())
                    .isEqualTo((long) waiting.size() + leased.size());
        }
    }
}
