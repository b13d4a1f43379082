// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The active node sends a broker node few frames, but all that its clients wait for. */
class NodeTrafficTest {
    private final World world = new World(1).withBrokerNode();
    private final SimulatedBrokerNode node = world.node();

    private MemoryPartition topic(String name) {
        MemoryPartition partition = world.topics.add(name, 1).partitions().getFirst();
        world.run(20);
        return partition;
    }

    /** Appends a record every 5 ms, and returns the bytes that the node is sent meanwhile. */
    private long produce(MemoryPartition log, int records) {
        var _ = node.link().down.takeSentBytes();
        for (int i = 0; i < records; i++) {
            KafkaRecords.append(log, "a", "old");
            world.run(5);
        }
        return node.link().down.takeSentBytes();
    }

    @Test
    void offsetsOfAnUnreadPartitionAreSentAtIntervals() {
        MemoryPartition log = topic("t");
        long oneChange = produce(log, 1);
        assertThat(node.mirrorOf(log).highWatermark()).isOne();

        assertThat(produce(log, 200)).isLessThan(10 * oneChange);

        world.run(300);
        assertThat(node.mirrorOf(log).highWatermark()).isEqualTo(201);
        var _ = node.link().down.takeSentBytes();
        world.run(2_000);
        assertThat(node.link().down.takeSentBytes()).isZero();
    }

    @Test
    void subscriberOfAnIdlePartitionGetsEachRecordPromptly() {
        MemoryPartition log = topic("t");
        Client subscriber = world.connected("subscriber");
        subscriber.subscribe("t/#", 1);

        for (int i = 1; i <= 50; i++) {
            KafkaRecords.append(log, "a", "new");
            world.run(10);
            assertThat(subscriber.got).hasSize(i);
        }
    }

    @Test
    void subscriptionToAnUnreadPartitionBeginsAtItsTrueEnd() {
        MemoryPartition log = topic("t");
        Client subscriber = world.connected("subscriber");
        var _ = produce(log, 20);
        assertThat(node.mirrorOf(log).highWatermark()).isLessThan(20);

        subscriber.subscribe("t/#", 1);
        KafkaRecords.append(log, "a", "new");
        world.run(300);

        assertThat(subscriber.payloads()).containsExactly("new");
    }

    @Test
    void stampedBatchOfAnUnreadPartitionIsSentPromptly() {
        MemoryPartition log = topic("t");
        Client publisher = world.connectedDirectly("publisher");
        var _ = produce(log, 5);

        for (int i = 1; i <= 5; i++) {
            publisher.publish("t/a", "stamped", 1);
            world.run(10);
            assertThat(node.mirrorOf(log).highWatermark()).isEqualTo(5 + i);
        }
    }

    @Test
    void consecutivePublishesShareOneResponse() {
        MemoryPartition log = topic("t");
        Client sender = world.connected("sender");
        List<@Nullable Refusal> outcomes = new ArrayList<>();
        var _ = node.link().down.takeSentBytes();

        for (int i = 0; i < 1_000; i++) {
            sender.session().publish(World.message("t/a", "m", 1), outcomes::add);
        }
        world.run(50);

        assertThat(outcomes).hasSize(1_000).containsOnlyNulls();
        assertThat(log.highWatermark()).isEqualTo(1_000);
        assertThat(node.link().down.takeSentBytes()).isLessThan(1_000);
    }

    @Test
    void repeatedRunIsStoredOnceAndRefusesOnlyItsDeniedMessages() {
        world.topics.add("t", 4);
        world.run(20);
        Client watcher = world.connectedDirectly("watcher");
        watcher.subscribe("t/#", 1);
        Client sender = world.connected("sender");
        world.denied.add("WRITE t/3");
        Refusal[] outcomes = new Refusal[8];
        node.link().down.hold();
        IntStream.range(0, outcomes.length)
                .forEach(
                        i ->
                                sender.session()
                                        .publish(
                                                World.message("t/" + i, "m" + i, 1),
                                                refusal -> outcomes[i] = refusal));
        world.run(20);
        world.denied.clear();

        node.reconnect();
        world.run(50);

        assertThat(outcomes).filteredOn(it -> it != null).containsExactly(outcomes[3]);
        assertThat(outcomes[3].reason()).isEqualTo(Reason.NOT_AUTHORIZED);
        assertThat(watcher.payloads()).containsExactly("m0", "m1", "m2", "m4", "m5", "m6", "m7");
    }
}
