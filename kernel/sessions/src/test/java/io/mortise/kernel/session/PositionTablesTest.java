// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.routing.FilterText;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Session.End;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Sessions whose filters may match in very many partitions. */
@Tag("no-rerun")
class PositionTablesTest {
    private static final String LOG = "__mortise_position_tables";
    private static final int TOPICS = 20;
    private static final long FOR_EVER = StoredSession.NEVER;

    private static World world(long seed) {
        World world = new World(seed);
        for (int i = 0; i < TOPICS; i++) {
            world.topics.add("t" + i, 4);
        }
        world.run(50);
        return world;
    }

    private static void publishEverywhere(World world, String key) {
        Client publisher = world.connected("p");
        for (int i = 0; i < TOPICS * 20; i++) {
            publisher.publish("t" + i % TOPICS + "/" + key + "/" + i, key + i, 1);
        }
        world.run(100);
    }

    private static Client connect(World world, String id) {
        Client client = world.connected(id, false, FOR_EVER, 20);
        world.run(2_000);
        return client;
    }

    private static void sleep(World world, String id) {
        Client client = connect(world, id);
        client.subscribe("+/" + id + "/#", 1);
        world.run(100);
        client.close(End.NORMAL);
        world.run(100);
    }

    private static int explicitPositions(World world, String id) {
        return world.registry
                .log()
                .with(StateLog.key(TenantId.DEFAULT, id), stored -> stored.positions.size());
    }

    @Test
    void aSleepingSessionStoresNoPositionsAndMissesNothing() {
        World world = world(1);
        publishEverywhere(world, "a");
        sleep(world, "a");
        assertThat(explicitPositions(world, "a")).isZero();
        publishEverywhere(world, "other");
        world.connected("p").publish("t7/a/x", "for a", 1);
        world.run(100);
        world.crash();
        world.evict(LOG);
        Client client = connect(world, "a");
        assertThat(client.payloads()).containsExactly("for a");
    }

    @Test
    void trafficForOthersAddsNoPositions() {
        World world = world(1);
        sleep(world, "a");
        Client client = connect(world, "a");
        publishEverywhere(world, "other");
        client.close(End.NORMAL);
        world.run(100);
        assertThat(explicitPositions(world, "a")).isZero();
    }

    @Test
    void tablesAreDeletedWhenNoSessionUsesThem() {
        World world = world(1);
        for (String id : List.of("a", "b", "c")) {
            publishEverywhere(world, id);
            sleep(world, id);
        }
        assertThat(world.registry.tables().count()).isEqualTo(3);
        world.connected("b", true, 0, 1);
        world.registry.tables().sweep(world.registry.log());
        assertThat(world.registry.tables().count()).isEqualTo(3);
        world.registry.tables().sweep(world.registry.log());
        assertThat(world.registry.tables().count()).isEqualTo(2);
        world.run(100);
        world.crash();
        assertThat(connect(world, "a").got).isEmpty();
        assertThat(connect(world, "c").got).isEmpty();
    }

    @Test
    void aSessionThatLeavesDuringItsSearchStoresNoMorePositions() {
        World world = world(1);
        sleep(world, "first");
        sleep(world, "a");
        Client publisher = world.connected("p");
        for (int i = 0; i < TOPICS; i++) {
            publisher.publish("t" + i + "/other", "x", 1);
        }
        publisher.publish("t1/a", "mine", 1);
        world.run(2 * PositionTables.RENEW_MILLIS);
        sleep(world, "renews");

        world.connected("a", false, FOR_EVER, 1).close(End.NORMAL);
        world.run(100);
        SavedPositions saved =
                world.registry.log().with("default/a", StoredSession::savedPositions);
        assertThat(saved.explicit()).isEmpty();
        Client returned = connect(world, "a");
        world.run(100);
        assertThat(returned.payloads()).containsExactly("mine");
    }

    @Test
    void aFilterAddedDuringTheSearchLeavesNothingStoredAfterIt() {
        World world = world(1);
        sleep(world, "a");
        publishEverywhere(world, "other");
        world.run(2 * PositionTables.RENEW_MILLIS);
        sleep(world, "renews");

        world.connected("a", false, FOR_EVER, 1).subscribe("+/b", 1);
        world.run(1_000);
        boolean noStarts = world.registry.log().with("default/a", it -> it.filterStarts.isEmpty());
        assertThat(noStarts).isTrue();
        assertThat(explicitPositions(world, "a")).isZero();
    }

    @Test
    void withLowMemoryOnlyNewSessionsAndSubscriptionsAreRefused() {
        World world = world(1);
        sleep(world, "a");
        world.memoryIsLow = true;
        Client refused = world.connect("new", false, FOR_EVER, 1, null);
        world.run(50);
        assertThat(refused.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
        Client returning = connect(world, "a");
        returning.subscribe("+/a/#", 1);
        assertThat(returning.refused).isNull();
        returning.subscribe("more", 1);
        assertThat(returning.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
    }

    @Test
    void sessionsGetExactlyWhatWasPublishedWhileTheyWereSubscribed() {
        for (int seed = 0; seed < (Boolean.getBoolean("mortise.deep") ? 1_000 : 30); seed++) {
            new History(seed).run();
        }
    }

    /** A session that changes its filters, sleeps and returns, among other traffic. */
    private static final class History {
        private final int seed;
        private final World world;
        private final Random random;
        private final Set<String> filters = new HashSet<>();
        private final List<String> expected = new ArrayList<>();
        private final List<String> received = new ArrayList<>();
        private @Nullable Client client;
        private int topics = TOPICS;
        private int published;

        History(int seed) {
            this.seed = seed;
            this.world = world(seed);
            this.random = new Random(seed);
        }

        void run() {
            for (int step = 0; step < 60; step++) {
                switch (random.nextInt(14)) {
                    case 0, 1, 2 -> publish();
                    case 3, 4 -> changeFilter();
                    case 5, 6 -> disconnect();
                    case 7 -> connected();
                    case 8 -> world.run(random.nextInt(3) * PositionTables.RENEW_MILLIS + 1_000);
                    case 9 -> sleep(world, "other" + step);
                    case 10 -> world.topics.add("t" + topics++, 2);
                    case 11, 12 -> visitBriefly();
                    default -> restart();
                }
            }
            connected();
            disconnect();
            assertThat(received).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(expected);
        }

        private void publish() {
            Client publisher = world.connected("p");
            for (int i = random.nextInt(60); i >= 0; i--) {
                String address = "t" + random.nextInt(topics) + "/k" + random.nextInt(8);
                String payload = "m" + published++;
                publisher.publish(address, payload, 1);
                if (filters.stream().anyMatch(filter -> FilterText.matches(filter, address))) {
                    expected.add(payload);
                }
            }
            world.run(1 + random.nextInt(20));
        }

        private void changeFilter() {
            Client caughtUp = connected();
            String filter =
                    (random.nextInt(3) == 0 ? "t" + random.nextInt(3) : "+")
                            + "/k"
                            + random.nextInt(3);
            if (filters.add(filter)) {
                caughtUp.subscribe(filter, 1);
            } else {
                filters.remove(filter);
                caughtUp.unsubscribe(filter);
            }
        }

        /** Takes at most two messages, and leaves while it is behind. */
        private void visitBriefly() {
            disconnect();
            publish();
            publish();
            client = world.connected("s", false, FOR_EVER, 2);
            client.answers = false;
            if (random.nextBoolean()) {
                world.run(1);
            }
            disconnect();
        }

        private Client connected() {
            client = client == null ? connect(world, "s") : client;
            world.run(2_000);
            return client;
        }

        /** What is in flight comes again with the duplicate flag. */
        private void disconnect() {
            if (client != null) {
                client.close(End.NORMAL);
                client.got.stream()
                        .filter(got -> !got.duplicate() || !received.contains(got.payload()))
                        .forEach(got -> received.add(got.payload()));
                client = null;
            }
            world.run(100);
        }

        private void restart() {
            disconnect();
            world.registry.tables().sweep(world.registry.log());
            world.registry.tables().sweep(world.registry.log());
            world.crash();
            if (world.topics.named(LOG) != null) {
                world.evict(LOG);
            }
        }
    }
}
