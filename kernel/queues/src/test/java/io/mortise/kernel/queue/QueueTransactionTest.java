// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static io.mortise.kernel.delivery.TransactionWriter.end;
import static io.mortise.kernel.delivery.TransactionWriter.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.queue.TestConsumer.Got;
import io.mortise.spi.TenantId;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Queues over a partition that transactions write to. */
@Tag("no-rerun")
class QueueTransactionTest {
    private final QueueWorld world = new QueueWorld();
    private final MemoryPartition log = world.topics.add("t", 1).partitions().getFirst();

    @Test
    void aQueueThatRestedGetsATransactionAsSomethingNew() {
        Queue queue = world.declare("q", "t/#");
        var consumer = new TestConsumer(world, queue, 10);
        write(log, 1, "k", "open");
        write(log, 2, "k", "aborted");
        world.published("t/k", "plain");
        world.run(100);
        assertThat(consumer.payloads()).containsExactly("plain");
        consumer.consumer.acknowledgeUpTo(Long.MAX_VALUE);
        world.run(30_000);

        end(log, 2, false);
        end(log, 1, true);
        world.run(100);

        assertThat(consumer.payloads()).containsExactly("plain", "open");
        assertThat(consumer.got).noneMatch(Got::redelivered);
    }

    @Test
    void retentionWaitsForATransactionThatIsOpenAlsoAfterACrash() {
        world.declare("q", "t/k");
        write(log, 1, "k", "open");
        for (int i = 0; i < 2; i++) {
            world.published("t/other", "not the queue's");
            world.run(30_000);
            log.retain(log.highWatermark());
            world.run(30_000);
            assertThat(log.logStartOffset()).isZero();
            world.crash();
        }

        end(log, 1, true);
        var consumer = new TestConsumer(world, world.find("q"), 10);
        world.run(100);
        assertThat(consumer.payloads()).containsExactly("open");

        consumer.consumer.acknowledgeUpTo(Long.MAX_VALUE);
        world.run(30_000);
        log.retain(log.highWatermark());
        assertThat(log.logStartOffset()).isEqualTo(log.highWatermark());
    }

    /** With a small prefetch most of it waits, and only what changes is noted. */
    @ParameterizedTest
    @ValueSource(ints = {50, 100_000})
    void whatWasAcknowledgedOfALargeTransactionDoesNotComeAgain(int prefetch) {
        world.declare("q", "t/#");
        List<String> all = IntStream.range(0, 3_000).mapToObj(i -> i + " ".repeat(200)).toList();
        for (int i = 0; i < all.size(); i += 100) {
            write(log, 1, "k", all.subList(i, i + 100).toArray(String[]::new));
            write(log, 2, "k", "open");
        }
        world.run(100);
        log.cold = true;
        log.readNanos = 5_000_000;
        end(log, 1, true);

        List<String> acknowledged = new ArrayList<>();
        int crashes = 0;
        for (; acknowledged.size() < all.size() && crashes < 100; crashes++) {
            var consumer = new TestConsumer(world, world.find("q"), prefetch);
            for (int i = 0; i < 1_000 && consumer.got.size() < 400; i++) {
                world.run(1);
                consumer.got.forEach(it -> consumer.consumer.acknowledge(it.tag()));
            }
            acknowledged.addAll(consumer.payloads());
            world.await(consumer.consumer.settled());
            world.crash();
        }

        assertThat(crashes).isGreaterThan(2);
        assertThat(acknowledged).isEqualTo(all);
    }

    @Test
    void aQueueOverATopicTakesNothingBelowItsStartAndIsNotThroughWithWhatIsOpen() {
        write(log, 1, "k", "0", "1");
        write(log, 2, "k", "2");
        end(log, 1, true);
        world.run(100);
        var spec = new QueueSpec(TenantId.DEFAULT, "q", true, QueueOptions.DEFAULT, Map.of());
        var source = new QueueSource(log.topic().id(), 0);
        TopicQueue queue =
                world.await(world.registry.topicQueues().declare(spec, source, _ -> 1, world.loop));
        var consumer = new TestConsumer(world, queue, 10);
        world.run(100);
        consumer.consumer.acknowledgeUpTo(Long.MAX_VALUE);

        assertThat(consumer.payloads()).containsExactly("1");
        assertThat(world.await(queue.positions(world.loop)).getFirst().firstUnsettled())
                .isEqualTo(2);
    }
}
