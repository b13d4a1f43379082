// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.ReplayStart;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.mortise.spi.broker.Unsubscription;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

/** Subscriptions that begin in the past. */
@Tag("no-rerun")
class SessionReplayTest {
    private World world = new World(1);

    private static Subscription replay(String filter, int qos) {
        return new Subscription(
                new AddressFilter(filter),
                qos,
                false,
                false,
                RetainHandling.SEND,
                0,
                false,
                ReplayStart.EARLIEST);
    }

    private static List<String> payloads(String prefix, Client... clients) {
        return Stream.of(clients)
                .flatMap(it -> it.got.stream())
                .filter(it -> it.address().startsWith(prefix))
                .map(Client.Got::payload)
                .toList();
    }

    /** Replays begin while messages flow, beside a live subscription to the same partitions. */
    @Test
    void everyFilterGetsEachMessageOnceAndInOrder() {
        for (int seed = 0; seed < 150; seed++) {
            world = new World(seed);
            Random random = new Random(seed);
            world.topics.add("t", 3);
            Client publisher = world.connected("p");
            Client client = world.connected("c", true, seed % 2 * 3600L, 1 + random.nextInt(8));
            client.subscribe("t/live/#", random.nextInt(3));
            int firstAt = random.nextInt(60);
            int secondAt = firstAt + random.nextInt(30);
            for (int i = 0; i < 90; i++) {
                for (String level : List.of("live", "a", "b")) {
                    publisher.publish(
                            "t/" + level + "/" + random.nextInt(4), "" + i, random.nextInt(3));
                }
                for (int steps = random.nextInt(12); steps > 0; steps--) {
                    if (!world.scheduler.runOne()) {
                        world.run(1);
                    }
                }
                if (i == firstAt) {
                    client.session()
                            .subscribe(List.of(replay("t/a/#", random.nextInt(3))), _ -> {});
                }
                if (i == secondAt) {
                    client.session()
                            .subscribe(List.of(replay("+/b/#", random.nextInt(3))), _ -> {});
                }
            }
            world.run(2_000);
            for (String level : List.of("live", "a", "b")) {
                assertThat(payloads("t/" + level, client))
                        .as("%s with seed %d", level, seed)
                        .isEqualTo(World.numbers(0, 90));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPersistentSessionContinuesItsReplay(boolean crash) {
        Client publisher = world.connected("p");
        Client first = world.connected("c", false, 3600, 4);
        first.subscribe("t/live", 2);
        for (String number : World.numbers(0, 50)) {
            publisher.publish("t/live", number, 2);
            publisher.publish("t/old", number, 2);
        }
        world.run(500);
        first.subscribe(replay("t/old", 2));
        first.answers = false;
        world.run(100);
        assertThat(payloads("t/old", first)).hasSizeBetween(1, 49);
        if (crash) {
            world.crash();
        } else {
            first.close(End.ABNORMAL);
        }
        Client second = world.connect("c", false, 3600, 4, null);
        second.held = first.held;
        world.run(50);
        second.session().start();
        second.subscribe(replay("t/old", 2));
        world.run(1_000);
        assertThat(payloads("t/old", first, second)).isEqualTo(World.numbers(0, 50));
        assertThat(payloads("t/live", first, second)).isEqualTo(World.numbers(0, 50));
    }

    @Test
    void aLongHistoryAtQos0IsCompleteAndObeysTheRules() {
        Client publisher = world.connected("p");
        publisher.publish(World.message("t/a", "0", 1, true, -1));
        publisher.publish("t/secret", "secret", 1);
        World.numbers(1, 12_000).forEach(it -> publisher.publish("t/a", it, 0));
        world.run(500);
        world.denied.add("READ t/secret");
        Client client = world.connected("c");
        client.subscribe(replay("t/secret", 0));
        assertThat(client.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
        client.subscribe(replay("t/#", 0));
        world.run(500);
        assertThat(client.payloads()).isEqualTo(World.numbers(0, 12_000));
    }

    @Test
    void replaysAreLimited() {
        world.connected("p").publish("t/a", "old", 1);
        Client client = world.connected("c");
        client.full = true;
        List<@Nullable Refusal> results = new ArrayList<>();
        client.session()
                .subscribe(
                        World.numbers(0, ReplayStarts.MAX_PER_REQUEST + 1).stream()
                                .map(it -> replay("u/" + it, 1))
                                .toList(),
                        results::addAll);
        world.run(50);
        assertThat(results)
                .filteredOn(Objects::nonNull)
                .singleElement()
                .extracting(Refusal::reason)
                .isEqualTo(Reason.QUOTA_EXCEEDED);
        client.subscribe(replay("t/a", 1));
        for (int i = 0; i < Subscribing.MAX_UNREACHED_STARTS; i++) {
            client.subscribe(replay("t/" + i, 1));
        }
        assertThat(client.refusedFor()).isEqualTo(Reason.QUOTA_EXCEEDED);
        client.full = false;
        client.session().resume();
        world.run(50);
        client.subscribe(replay("t/more", 1));
        assertThat(client.refused).isNull();
        assertThat(client.payloads()).containsExactly("old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFilterRequestedInBothFormsLastsUntilBothAreWithdrawn(boolean replayFirst) {
        world.topics.add("t", 1);
        Client client = world.connected("s", false, 3600, 10);
        client.subscribe("t/#", 1);
        client.subscribe(replay("t/#", 1));
        client.close(End.NORMAL);
        world.run(30_000);
        world.crash();
        client = world.connected("s", false, 3600, 10);
        var filter = new AddressFilter("t/#");
        for (boolean replay : List.of(replayFirst, !replayFirst)) {
            client.session()
                    .withdraw(List.of(new Unsubscription(filter, filter, replay)), (_, _) -> {});
            world.connected("p").publish("t/a", "live", 1);
            world.run(100);
            assertThat(client.payloads()).containsExactly("live");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplayKeepsTheOlderBacklogOfTheSameFilter(boolean crash) {
        world.topics.add("t", 3);
        Client publisher = world.connected("p");
        publisher.publish("t/0", "before the subscription", 1);
        world.run(50);
        Client first = world.connected("s", false, 3600, 2);
        first.subscribe("t/#", 1);
        first.answers = false;
        World.numbers(0, 20).forEach(it -> publisher.publish("t/" + it, it, 1));
        world.run(5_000);
        publisher.publish("t/0", "20", 1);
        world.run(50);
        first.subscribe(
                new Subscription(
                        new AddressFilter("t/#"),
                        1,
                        false,
                        false,
                        RetainHandling.SEND,
                        0,
                        false,
                        new ReplayStart(ReplayStart.Kind.AGE, 1_000)));
        if (crash) {
            world.crash();
        } else {
            first.close(End.NORMAL);
        }
        Client second = world.connected("s", false, 3600, 10);
        world.run(500);
        assertThat(second.payloads()).isEqualTo(World.numbers(0, 21));
    }

    @Test
    void aFilterThatWasStoredWithItsPrefixCanBeWithdrawn() {
        Client client = world.subscribed("s", "$queue/x", 1);
        var request =
                new Unsubscription(
                        new AddressFilter("$share/$queue/x"), new AddressFilter("$queue/x"), false);
        List<Boolean> existed = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            client.session().withdraw(List.of(request), (found, _) -> existed.addAll(found));
            world.run(50);
        }
        assertThat(existed).containsExactly(true, false);
    }

    @Test
    void aResumedReplayFromATimeOmitsOlderRecordsBehindItsFirst() {
        world.topics.add("t", 1);
        long start = world.clock.wallMillis() + 60_000;
        Client publisher = world.connected("p");
        for (int i = 0; i < 7; i++) {
            world.clock.jumpWallMillis(i % 2 == 0 ? 120_000 : -120_000);
            publisher.publish("t/a", "" + i, 1);
            world.run(50);
        }
        Client first = world.connected("s", false, 3600, 1);
        first.answers = false;
        first.subscribe(
                new Subscription(
                        new AddressFilter("t/#"),
                        1,
                        false,
                        false,
                        RetainHandling.SEND,
                        0,
                        false,
                        new ReplayStart(ReplayStart.Kind.TIME, start)));
        first.close(End.NORMAL);
        world.run(100);
        world.crash();
        Client second = world.connected("s", false, 3600, 10);
        world.run(500);
        assertThat(second.payloads()).containsExactly("0", "2", "4", "6");
    }
}
