// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.SessionStorage;
import io.mortise.kernel.delivery.publish.DelayedPublishes;
import io.mortise.spi.broker.Session.End;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Delayed QoS 2 publishes of a persistent session, on a storage that supports held messages. */
@Tag("no-rerun")
public abstract class DelayedExactlyOnceSuite {
    private final SessionStorage.Factory storage;

    protected DelayedExactlyOnceSuite(SessionStorage.Factory storage) {
        this.storage = storage;
    }

    @Test
    void aRetransmissionAfterACrashAtAnyStepIsDeliveredOnce() {
        World world = new World(1, storage, true);
        world.storage.addTopic("t", 1);
        world.run(100);
        world.connected("reader", false, 3600, 100).subscribe("t", 1);
        List<String> sent = new ArrayList<>();
        boolean acknowledged = false;
        for (int steps = 0; !acknowledged; steps++) {
            String payload = Integer.toString(steps);
            sent.add(payload);
            List<Boolean> first = publish(world, payload);
            for (int i = 0; i < steps; i++) {
                if (!world.scheduler.runOne()) {
                    world.scheduler.advanceNanos(100_000);
                }
            }
            acknowledged = !first.isEmpty();
            world.crash();
            List<Boolean> second = publish(world, payload);
            world.run(200);
            assertThat(second).containsExactly(true);
            world.connected("p", false, 3600, 100).session().release(7, (_, _) -> {});
            world.run(100);
        }
        var undecided =
                Objects.requireNonNull(world.services.held())
                        .undecided(DelayedPublishes.EXACTLY_ONCE_OWNER);
        world.run(100);
        assertThat(undecided).isCompletedWithValue(List.of());
        Client reader = world.connected("reader", false, 3600, 100);
        world.run(500);
        assertThat(reader.payloads()).isEmpty();
        world.clock.jumpWallMillis(600_000);
        world.crash();
        reader = world.connected("reader", false, 3600, 100);
        world.run(1_000);
        assertThat(reader.payloads()).isEqualTo(sent);
        world.close();
    }

    /** Publishes on a new connection, and returns a list that gets true if the publish succeeds. */
    private static List<Boolean> publish(World world, String payload) {
        List<Boolean> results = new ArrayList<>();
        world.connected("p", false, 3600, 100)
                .session()
                .publishExactlyOnce(
                        7,
                        World.message("$delayed/600/t", payload, 2),
                        refusal -> results.add(refusal == null));
        return results;
    }

    @Test
    void dueMessagesKeepTheirOrderAndAreRetainedThroughACrashAtAnyStep() {
        boolean finished = false;
        for (int steps = 0; !finished; steps += 7) {
            World world = new World(1, storage, true);
            world.storage.addTopic("t", 4);
            world.run(100);
            Client reader = world.connected("reader", false, 3600, 100);
            reader.subscribe("t/#", 1);
            reader.close(End.NORMAL);
            Client live = world.subscribed("live", "t/#", 1);
            Client publisher = world.connected("p");
            for (int i = 0; i < 20; i++) {
                int number = (i + 10) % 20;
                publisher
                        .session()
                        .publish(
                                World.message(
                                        "$delayed/" + (1 + number / 10) + "/t/" + number,
                                        "" + number,
                                        1,
                                        number % 10 == 3,
                                        -1),
                                _ -> {});
            }
            world.run(990);
            world.clock.jumpWallMillis(5_000);
            for (int i = 0; i < steps; i++) {
                if (!world.scheduler.runOne()) {
                    world.scheduler.advanceNanos(200_000);
                }
            }
            finished = live.payloads().size() == 20;
            assertThat(live.payloads()).isEqualTo(World.numbers(0, live.payloads().size()));
            assertThat(steps).isLessThan(2_000);
            world.crash();
            reader = world.connected("reader", false, 3600, 100);
            world.run(1_000);
            assertThat(reader.payloads())
                    .as("crash after %d steps", steps)
                    .isEqualTo(World.numbers(0, 20));
            Client late = world.subscribed("late", "t/#", 1);
            world.run(100);
            assertThat(late.payloads()).containsExactlyInAnyOrder("3", "13");
            world.close();
        }
    }
}
