// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.TransactionWriter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Session.End;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;

/** More wildcard sessions return at once than the throttle has permits for. */
@Tag("no-rerun")
class ResumeSearchTest {
    private static final int TOPICS = 16;
    private static final int PERMITS = 16;
    private static final int SESSIONS = 3 * PERMITS;

    private final List<List<String>> expected = new ArrayList<>();
    private World world;
    private Random random;

    private void start(long seed) {
        world = new World(seed);
        random = new Random(seed);
        for (int i = 0; i < TOPICS; i++) {
            world.topics.add("t" + i, ResumeThrottle.MAX_PARTITIONS / PERMITS / TOPICS);
        }
        world.run(50);
    }

    /** Puts the sessions to sleep, some of them with a later position table. */
    private void sleep() {
        for (int i = 0; i < SESSIONS; i++) {
            Client client = world.connected("s" + i, false, 3600, 20);
            client.subscribe(i % 2 == 0 ? "+/d" + i + "/#" : "+/+/d" + i, 1);
            client.close(End.NORMAL);
            expected.add(new ArrayList<>());
            if (i % PERMITS == 0) {
                publish(300);
                world.run(PositionTables.RENEW_MILLIS + 1);
            }
        }
        world.run(100);
    }

    /** Publishes a few messages for sleeping sessions among many for other devices. */
    private void publish(int count) {
        Client publisher = world.connected("p");
        for (int i = 0; i < count; i++) {
            int device = random.nextInt(20 * SESSIONS);
            String payload = Long.toString(random.nextLong());
            String key = device % 2 == 0 ? "/d" + device + "/x" : "/x/d" + device;
            publisher.publish("t" + random.nextInt(TOPICS) + key, payload, 1);
            if (device < expected.size()) {
                expected.get(device).add(payload);
            }
        }
        world.run(50);
    }

    private List<Client> connectAll() {
        List<Client> clients =
                IntStream.range(0, SESSIONS)
                        .mapToObj(i -> world.connect("s" + i, false, 3600, 20, null))
                        .toList();
        world.run(1_500);
        assertThat(clients).as("before any permit has expired").allMatch(Client::connected);
        return clients;
    }

    private void assertEachGetsItsMessages(List<Client> clients) {
        clients.forEach(client -> client.session().start());
        world.run(3_000);
        assertThat(clients.stream().map(Client::payloads).toList()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void noSessionWaitsForAnotherOrMissesAMessage(long seed) {
        start(seed);
        sleep();
        publish(2_000);
        world.crash();
        IntStream.range(0, TOPICS / 2).forEach(i -> world.evict("t" + i));

        List<Client> clients = connectAll();
        publish(1_000); // after the search

        assertEachGetsItsMessages(clients);
        clients.forEach(client -> client.close(End.NORMAL));
        expected.forEach(List::clear);
        publish(2_000);
        assertEachGetsItsMessages(connectAll());
    }

    @Test
    void aTransactionThatBeganBeforeTheSessionLeftIsFoundAtItsMarker() {
        start(1);
        Partition partition = Objects.requireNonNull(world.topics.named("t0")).partition(0);
        int last = SESSIONS - 2;
        long now = world.clock.wallMillis();
        TransactionWriter.write(partition, 1, "d" + last + "/x", List.of("late"), 1, now, _ -> {});
        sleep();
        TransactionWriter.end(partition, 1, true, _ -> {});
        world.run(50);
        expected.get(last).add("late");

        assertEachGetsItsMessages(connectAll());
    }
}
