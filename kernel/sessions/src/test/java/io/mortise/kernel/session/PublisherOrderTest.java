// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.broker.Session;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * One client's messages arrive in the order in which it sent them, whatever their topics and QoS.
 */
@Tag("no-rerun")
class PublisherOrderTest {
    private static final int PUBLISHERS = 3;
    private static final int SEEDS = Boolean.getBoolean("mortise.deep") ? 2_000 : 40;

    private final World world = new World(1);

    @Test
    void orderHoldsWithFullSlowAndColdPartitionsAndReturningSubscribers() {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Scenario(seed).run();
        }
    }

    @Test
    void aMissedQos0MessageDoesNotArriveLateOnTheNextConnection() {
        new Scenario(561).run();
    }

    @Test
    void aFirstQos0MessageIsEarlyButOvertakesNoAppendOfAnEarlierRun() {
        world.loops.subList(1, world.loops.size()).clear();
        world.topics.add("a", 1).partitions().getFirst().forceNanos = 1_000_000_000;
        world.topics.add("b", 1).partitions().getFirst().forceNanos = 5_000_000_000L;
        Client ofBoth = world.connected("s");
        ofBoth.subscribe("#", 1);
        Client publisher = world.connected("p");
        publisher.publish("a", "durable", 1);
        world.run(20);

        publisher.publish("b", "early", 0);
        world.run(20);
        assertThat(ofBoth.payloads()).isEmpty();

        world.run(1_500);
        assertThat(ofBoth.payloads()).containsExactly("durable", "early");
    }

    @Test
    void aSlowPartitionDelaysOnlyItsOwnSubscribers() {
        world.loops.subList(1, world.loops.size()).clear();
        world.topics.add("slow", 1).partitions().getFirst().forceNanos = 1_000_000_000;
        world.topics.add("fast", 1);
        Client ofSlow = world.subscribed("a", "slow", 1);
        Client ofFast = world.subscribed("b", "fast", 1);
        Client publisher = world.connected("p");
        publisher.publish("slow", "1", 1);
        publisher.publish("fast", "2", 1);
        world.run(20);
        assertThat(ofSlow.payloads()).isEmpty();
        assertThat(ofFast.payloads()).containsExactly("2");
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 1", "false, 0", "false, 1"})
    void aSubscriberOfAStalledPartitionDelaysNoOtherSubscriber(boolean clean, int qos) {
        world.loops.subList(1, world.loops.size()).clear();
        world.topics.add("stalled", 1).partitions().getFirst().forceNanos =
                TimeUnit.SECONDS.toNanos(10);
        world.topics.add("healthy", 1);
        Client ofBoth = world.connected("a", clean, clean ? 0 : 3600, 10);
        ofBoth.subscribe("#", 1);
        Client ofHealthy = world.subscribed("b", "healthy", 1);
        Client publisher = world.connected("p");

        for (int i = 0; i < 6; i += 2) {
            publisher.publish("stalled", String.valueOf(i), 1);
            publisher.publish("healthy", String.valueOf(i + 1), qos);
            world.run(300);
            assertThat(ofHealthy.payloads()).endsWith(String.valueOf(i + 1));
        }
        assertThat(ofBoth.payloads()).isEmpty();

        world.run(25_000);
        assertThat(ofBoth.payloads()).isEqualTo(World.numbers(0, 6));
        assertThat(ofHealthy.payloads()).containsExactly("1", "3", "5");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aSubscribeTakesItsPlaceAmongTheClientsPublishes(int qos) {
        Client client = world.subscribed("c", "new/other", 1);
        client.publish(World.message("new/a/kept", "retained", qos, true, -1));
        client.publish(World.message("new/a/cleared", "old", qos, true, -1));
        client.publish(World.message("new/a/cleared", "", qos, true, -1));
        client.publish("new/a/x", "before", qos);
        client.session().subscribe(List.of(World.subscription("new/a/#", 1)), _ -> {});
        client.publish("new/a/x", "after", qos);
        world.run(200);
        assertThat(client.got)
                .extracting(it -> it.payload() + " " + it.retained())
                .containsExactly("retained true", "after false");
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 1", "false, 0", "false, 1", "false, 2"})
    void noOlderValueFollowsARetainedMessage(boolean clean, int qos) {
        world.topics.add("t", 1).partitions().getFirst().forceNanos = 200_000_000;
        Client subscriber = world.connected("s", clean, clean ? 0 : 3600, 10);
        subscriber.subscribe("t/other", 1);
        Client publisher = world.connected("p");
        publisher.publish("t/other", "other", 1);
        World.numbers(0, 3)
                .forEach(it -> publisher.publish(World.message("t/state", it, qos, true, -1)));
        world.run(1);

        subscriber.subscribe("t/state", 2);
        publisher.publish(World.message("t/state", "3", qos, true, -1));
        world.run(1_000);

        assertThat(subscriber.payloads())
                .contains("other")
                .filteredOn(it -> !it.equals("other"))
                .containsExactly("2", "3");
    }

    @Test
    void theNewestValueComesLastIfAnOlderOneMustFollowItsRetainedCopy() {
        world.topics.add("t", 1).partitions().getFirst().forceNanos = 200_000_000;
        Client subscriber = world.subscribed("s", "t/state", 1);
        Client publisher = world.connected("p");
        publisher.publish(World.message("t/state", "1", 1, true, -1));
        publisher.publish(World.message("t/state", "2", 0, true, -1));
        world.run(1);

        subscriber.subscribe("t/state", 1);
        world.run(1_000);

        assertThat(subscriber.payloads()).endsWith("1", "2");
    }

    @Test
    void aWaitingSubscribeTakesEffectIfTheClientDisconnects() {
        Client client = world.connected("c", false, 3600, 10);
        client.publish("new/topic", "waits for its topic", 1);
        client.session().subscribe(List.of(World.subscription("t", 1)), _ -> {});
        client.close(Session.End.NORMAL);
        world.connected("p").publish("t", "while away", 1);
        Client returned = world.connected("c", false, 3600, 10);
        world.run(100);
        assertThat(returned.payloads()).containsExactly("while away");
    }

    @Test
    void aPartitionThatNeverCommitsIsNotAwaitedForEver() {
        world.topics.add("hung", 1).partitions().getFirst().forceNanos = TimeUnit.HOURS.toNanos(1);
        world.topics.add("healthy", 1);
        Client subscriber = world.subscribed("s", "#", 1);
        Client publisher = world.connected("p");
        publisher.publish("hung", "1", 1);
        publisher.publish("healthy", "2", 1);
        world.run(29_000);
        assertThat(subscriber.payloads()).isEmpty();
        world.run(2_000);
        assertThat(subscriber.payloads()).containsExactly("2");
    }

    @Test
    void returningSessionsShareWhatTheyReadFromTheDisk() {
        List<MemoryPartition> logs = world.topics.add("t", 8).partitions();
        for (int i = 0; i < 10; i++) {
            Client client = world.connected("c" + i, false, 3600, 1);
            client.subscribe("#", 1);
            client.close(Session.End.NORMAL);
        }
        Client publisher = world.connected("p");
        World.numbers(0, 400).forEach(it -> publisher.publish("t/" + it, it, 1));
        world.run(100);
        world.evict("t");
        long before = logs.stream().mapToLong(it -> it.readBytes).sum();
        List<Client> clients =
                World.numbers(0, 10).stream()
                        .map(it -> world.connected("c" + it, false, 3600, 1))
                        .toList();
        world.run(3_000);
        assertThat(clients).allMatch(it -> it.payloads().equals(World.numbers(0, 400)));
        // The log has about 8 KB.
        assertThat(logs.stream().mapToLong(it -> it.readBytes).sum() - before).isLessThan(30_000);
    }

    /** Publishers on several loops, with one clean and one persistent subscriber. */
    private static final class Scenario {
        private final int seed;
        private final World world;
        private final Random random;
        private final List<Client> publishers = new ArrayList<>();
        private final List<String> sent = new ArrayList<>();
        private final Set<String> sentAtQos0 = new HashSet<>();
        private final Set<String> gotByPersistent = new LinkedHashSet<>();
        private final Client clean;
        private Client persistent;

        Scenario(int seed) {
            this.seed = seed;
            this.world = new World(seed);
            this.random = world.random;
            world.topics.add("t0", seed % 3 == 0 ? 24 : 4);
            world.topics.add("t1", 1).answerNanos = random.nextInt(4) == 0 ? 300_000 : 0;
            for (int i = 0; i < PUBLISHERS; i++) {
                publishers.add(world.connected("p" + i));
            }
            clean = world.connected("clean", true, 0, window());
            clean.subscribe("#", 2);
            persistent = world.connected("persistent", false, 3600, window());
            persistent.subscribe("#", 1 + random.nextInt(2));
        }

        private int window() {
            return random.nextBoolean() ? 1_000 : random.nextInt(1, 10);
        }

        void run() {
            for (int i = 0; i < 150; i++) {
                switch (random.nextInt(12)) {
                    case 0 -> disturb();
                    case 1 -> world.topics.heal();
                    case 2 -> reconnect();
                    case 3 ->
                            setFull(
                                    random.nextBoolean() ? clean : persistent,
                                    random.nextInt(3) == 0);
                    case 4, 5, 6 -> world.run(random.nextInt(4));
                    default -> publish();
                }
            }
            world.topics.heal();
            setFull(clean, false);
            setFull(persistent, false);
            world.run(30_000);
            gotByPersistent.addAll(persistent.payloads());
            assertOrder(clean.payloads(), sent);
            sent.removeIf(it -> sentAtQos0.contains(it) && !gotByPersistent.contains(it));
            assertOrder(gotByPersistent, sent);
        }

        private void publish() {
            int publisher = random.nextInt(PUBLISHERS);
            boolean onlyQos0 = random.nextInt(3) == 0;
            for (int i = random.nextInt(40) == 0 ? 300 : random.nextInt(6); i >= 0; i--) {
                String payload = publisher + ":" + sent.size();
                int qos = onlyQos0 ? 0 : random.nextInt(3);
                int topic = random.nextInt(50) == 0 ? random.nextInt(6) : random.nextInt(2);
                publishers
                        .get(publisher)
                        .publish("t" + topic + "/" + random.nextInt(64), payload, qos);
                sent.add(payload);
                if (qos == 0) {
                    sentAtQos0.add(payload);
                }
            }
        }

        private void disturb() {
            for (MemoryPartition log : world.topics.named("t" + random.nextInt(2)).partitions()) {
                log.full |= random.nextInt(4) == 0;
                log.cold = random.nextInt(3) == 0;
                log.forceNanos = random.nextInt(100_000, 20_000_000);
                log.readNanos = random.nextInt(100_000, 2_000_000);
            }
            if (seed % 4 == 3) {
                stall();
            }
        }

        /**
         * Delays one partition for so long that its subscribers are detached from the other feeds.
         */
        private void stall() {
            MemoryPartition log = world.topics.named("t1").partitions().getFirst();
            log.forceNanos = 450_000_000;
            for (int i = 0; i < 6; i++) {
                publish();
                world.run(60);
            }
            log.forceNanos = 1_000_000;
        }

        private static void setFull(Client client, boolean full) {
            client.full = full;
            if (!full) {
                client.session().resume();
            }
        }

        private void reconnect() {
            Client previous = persistent;
            previous.close(Session.End.NORMAL);
            gotByPersistent.addAll(previous.payloads());
            persistent = world.connect("persistent", false, 3600, window(), null);
            persistent.held = previous.held;
            while (!persistent.connected()) {
                publish();
                world.run(2);
            }
            persistent.session().start();
        }

        private void assertOrder(Collection<String> got, List<String> expected) {
            for (int i = 0; i < PUBLISHERS; i++) {
                String prefix = i + ":";
                assertThat(got.stream().filter(it -> it.startsWith(prefix)).toList())
                        .as("seed %s", seed)
                        .isEqualTo(expected.stream().filter(it -> it.startsWith(prefix)).toList());
            }
        }
    }
}
