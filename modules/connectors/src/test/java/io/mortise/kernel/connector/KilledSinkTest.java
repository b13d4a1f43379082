// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.kernel.connector.MemorySystem.Moment;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.VolatileFileLayer;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * A node dies with the power at a moment of a sink's task, and another one goes on with its files:
 * nothing is lost, and nothing doubled where the other system keeps positions.
 */
@Tag("no-rerun")
class KilledSinkTest {
    private static final int RECORDS = 12;
    private static final int BATCH = 3;

    private final MemorySystem system = new MemorySystem();

    @ParameterizedTest
    @EnumSource(Moment.class)
    void losesNothing(Moment moment) throws Exception {
        killAt(moment);
        assertThat(new HashSet<>(system.arrived)).hasSize(RECORDS);
        assertThat(system.arrived.size()).isBetween(RECORDS, RECORDS + 2 * BATCH);
    }

    @ParameterizedTest
    @EnumSource(Moment.class)
    void doublesNothingWhereTheOtherSystemKnows(Moment moment) throws Exception {
        system.keepsPositions = true;
        killAt(moment);
        assertThat(system.arrived).hasSize(RECORDS).doesNotHaveDuplicates();
    }

    @Test
    void goesOnAtTheEndOfALogThatForgot() throws Exception {
        VolatileFileLayer left;
        try (var node = new ConnectorNode()) {
            node.forgetfulTopic("t");
            node.install(system);
            node.connector("c", List.of("t"), Map.of());
            node.append("t", 0, "a", "b");
            Await.until("both are there", () -> system.arrived.size() == 2);
            ConnectorNode.done(node.runtime.pause("c", true));
            node.await("c", ConnectorStatus.State.PAUSED);
            left = node.crashed();
        }
        try (var node = ConnectorNode.after(left)) {
            assertThat(node.partition("t", 0).logEndOffset()).isZero();
            node.install(system);
            ConnectorNode.done(node.runtime.pause("c", false));
            node.append("t", 0, "c");
            Await.until("it goes on", () -> system.arrived.size() == 3);
            assertThat(system.arrived).containsExactly("a", "b", "c");
        }
    }

    @Test
    void exactlyOnceSinkRepeatsADeadLetterOnlyAfterARewind() throws Exception {
        system.keepsPositions = true;
        var left = new AtomicReference<@Nullable VolatileFileLayer>();
        try (var node = new ConnectorNode()) {
            node.topic("t", 1);
            node.topic("dead", 1);
            node.append("t", 0, "bad", "bad");
            system.step =
                    (now, _) -> {
                        if (left.get() == null && now == Moment.WRITTEN) {
                            system.positions.clear(); // The target has not committed the batch.
                            left.set(node.crashed());
                        }
                        if (left.get() != null) {
                            throw new RetriableException("the node is dead", null);
                        }
                    };
            node.install(system);
            node.connector(
                    "c",
                    List.of("t"),
                    Map.of("errors.tolerance", "all", "errors.deadletterqueue.topic.name", "dead"));
            Await.until("the crash", () -> left.get() != null);
        }
        system.step = (_, _) -> {};
        try (var node = ConnectorNode.after(left.get())) {
            node.append("t", 0, "bad", "a");
            node.install(system);
            Await.until("the last record", () -> system.arrived.size() == 1);
            assertThat(node.headers("dead"))
                    .filteredOn(it -> it.startsWith("__connect.errors.offset="))
                    .map(it -> it.substring(it.indexOf('=') + 1))
                    .containsExactly("0", "1", "2");

            ConnectorNode.done(node.runtime.pause("c", true));
            node.await("c", ConnectorStatus.State.PAUSED);
            system.positions.clear();
            ConnectorNode.done(node.runtime.pause("c", false));
            Await.until("the last record again", () -> system.arrived.size() == 2);
            assertThat(node.texts("dead")).hasSize(6);
        }
    }

    /** At its second time, so that there are positions to go on from. */
    private void killAt(Moment moment) throws Exception {
        var left = new AtomicReference<@Nullable VolatileFileLayer>();
        try (var node = new ConnectorNode()) {
            node.topic("t", 1);
            node.append(
                    "t",
                    0,
                    IntStream.range(0, RECORDS).mapToObj(i -> "" + i).toArray(String[]::new));
            int[] times = {0};
            system.step =
                    (now, task) -> {
                        if (left.get() == null && now == moment && ++times[0] == 2) {
                            left.set(node.crashed());
                        }
                        if (left.get() != null) {
                            throw new RetriableException("the node is dead", null);
                        }
                        if (moment == Moment.START && now == Moment.FLUSH && times[0] == 1) {
                            task.divideAnew();
                        }
                    };
            node.install(system);
            node.connector("c", List.of("t"), Map.of("batch.max.records", "" + BATCH));
            Await.until("it dies", () -> left.get() != null);
        }
        system.step = (now, task) -> {};
        try (var node = ConnectorNode.after(left.get())) {
            node.install(system);
            Await.until("all is there", () -> new HashSet<>(system.arrived).size() == RECORDS);
            Await.until(
                    "all is known",
                    () -> {
                        List<PartitionLag> lag = node.runtime.status("c").lag();
                        return !lag.isEmpty() && lag.getFirst().lag() == 0;
                    });
        }
    }
}
