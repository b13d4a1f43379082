// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/** What a subscriber gets, and in which order. */
class SubscriberTest {
    private final World world = new World(1);
    private final Client publisher = world.connected("p");

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void deliversWhatMatches(int qos) {
        Client subscriber = world.subscribed("s", "factory/+/temp", qos);
        publisher.publish("factory/line1/temp", "21.5", qos);
        publisher.publish("factory/line1/other", "no", qos);
        publisher.publish("factory/line2/temp", "22", qos);
        world.run(100);
        assertThat(subscriber.payloads()).containsExactlyInAnyOrder("21.5", "22");
        assertThat(subscriber.got.getFirst().qos()).isEqualTo(qos);
        assertThat(publisher.answered).isEqualTo(3);
        assertThat(subscriber.flushes).isPositive();
    }

    @Test
    void qos0GoesAheadOfDurabilityButOvertakesNothing() {
        Client subscriber = world.connected("s");
        world.topics.add("t", 1);
        subscriber.subscribe("t", 1);
        publisher.publish("t/unsubscribed", "ignored", 1);
        publisher.publish("t", "fast", 0);
        publisher.publish("t", "slow", 1);
        publisher.publish("t", "last", 0);
        world.scheduler.runReady();
        assertThat(subscriber.payloads()).containsExactly("fast");
        world.run(10);
        assertThat(subscriber.payloads()).containsExactly("fast", "slow", "last");
    }

    @Test
    void qosIsTheLowerOfPublishedAndGranted() {
        Client subscriber = world.subscribed("s", "t/#", 1);
        publisher.publish("t/a", "two", 2);
        publisher.publish("t/a", "one", 1);
        world.run(100);
        assertThat(subscriber.got.stream().map(Client.Got::qos)).containsExactly(1, 1);
    }

    @Test
    void overlappingSubscriptionsDeliverOnceWithAllIdentifiers() {
        Client subscriber = world.subscribed("s", "t/#", 0);
        subscriber.subscribe("t/+", 1);
        publisher.publish("t/a", "x", 1);
        world.run(100);
        assertThat(subscriber.got).hasSize(1);
        assertThat(subscriber.got.getFirst().qos()).isEqualTo(1);
    }

    @Test
    void ownMessagesAreKeptFromThoseWhoDoNotWantThem() {
        Client client = world.connected("c");
        client.subscribe(
                new Subscription(new AddressFilter("t/#"), 1, true, false, RetainHandling.SEND, 0));
        Client other = world.connected("o");
        client.publish("t/a", "own", 1);
        other.publish("t/a", "other", 1);
        world.run(100);
        assertThat(client.payloads()).containsExactly("other");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSmallWindowFallsBehindAndCatchesUpInOrder(boolean cold) {
        MemoryPartition partition = world.topics.add("t", 1).partitions().getFirst();
        Client subscriber = world.connected("s", true, 0, 3);
        subscriber.answers = false;
        subscriber.subscribe("t", 1);
        for (int i = 0; i < 50; i++) {
            publisher.publish("t", "" + i, 1);
        }
        world.run(20);
        assertThat(subscriber.payloads()).isEqualTo(World.numbers(0, 3));
        partition.cold = cold;
        for (int i = 50; i < 60; i++) {
            publisher.publish("t", "" + i, 1);
        }
        subscriber.answers = true;
        subscriber.answerAll();
        world.run(200);
        publisher.publish("t", "60", 1);
        world.run(100);
        assertThat(subscriber.payloads()).isEqualTo(World.numbers(0, 61));
    }

    @Test
    void anUnwritableReceiverMissesOnlyQos0BeyondTheBound() {
        world.topics.add("t", 1);
        Client subscriber = world.connected("s", true, 0, 60_000);
        subscriber.subscribe("t", 1);
        subscriber.full = true;
        for (int i = 0; i < 25_000; i++) {
            publisher.publish("t", "" + i, i % 2);
        }
        world.run(100);
        assertThat(subscriber.got).isEmpty();
        subscriber.full = false;
        subscriber.session().resume();
        world.run(500);
        List<String> qos1 =
                subscriber.got.stream()
                        .filter(each -> each.qos() == 1)
                        .map(Client.Got::payload)
                        .toList();
        assertThat(qos1).hasSize(12_500).doesNotHaveDuplicates();
        long dropped = world.counters.get("mortise_session_qos0_dropped_messages_total");
        long qos0 = subscriber.got.stream().filter(each -> each.qos() == 0).count();
        assertThat(dropped).isPositive();
        assertThat(qos0 + dropped).isEqualTo(12_500);
        assertThat(qos0).isGreaterThan(4_000);
    }

    @Test
    void aSubscriptionSeesNothingPublishedBeforeIt() {
        world.topics.add("t", 1);
        publisher.publish("t", "before", 1);
        world.scheduler.runReady();
        Client subscriber = world.subscribed("s", "t", 1);
        publisher.publish("t", "after", 1);
        world.run(100);
        assertThat(subscriber.payloads()).containsExactly("after");
    }

    @Test
    void unsubscribingEndsDelivery() {
        Client subscriber = world.subscribed("s", "t/#", 1);
        publisher.publish("t/a", "1", 1);
        world.run(50);
        subscriber.unsubscribe("t/#");
        publisher.publish("t/a", "2", 1);
        world.run(50);
        assertThat(subscriber.payloads()).containsExactly("1");
    }

    @Test
    void qos2MessagesWithAnIdentifierAreCompletedAfterAnUnsubscribe() {
        world.topics.add("t", 1);
        Client kept = world.connected("c", false, 3600, 3);
        kept.full = true;
        kept.subscribe("t", 2);
        for (int i = 0; i < 10; i++) {
            publisher.publish("t", "" + i, 2);
        }
        world.run(100);
        kept.unsubscribe("t");
        kept.full = false;
        kept.session().resume();
        kept.subscribe("u", 1);
        for (int i = 0; i < 5; i++) {
            publisher.publish("u", "u" + i, 1);
        }
        world.run(200);
        assertThat(kept.payloads()).containsExactly("0", "1", "2", "u0", "u1", "u2", "u3", "u4");
    }

    @Test
    void retainedMessagesComeWithTheSubscription() {
        publisher.publish(World.message("t/a", "old", 1, true, -1));
        publisher.publish(World.message("t/a", "new", 1, true, -1));
        publisher.publish(World.message("t/b", "cleared", 1, true, -1));
        publisher.publish(World.message("t/b", "", 1, true, -1));
        publisher.publish(World.message("t/c", "short", 1, true, 5));
        world.run(100);
        assertThat(publisher.answered).isEqualTo(5);
        Client early = world.subscribed("early", "t/#", 1);
        world.run(100);
        assertThat(early.payloads()).containsExactlyInAnyOrder("new", "short");
        assertThat(early.got).allMatch(Client.Got::retained);
        world.run(6_000);
        Client late = world.subscribed("late", "+/+", 0);
        world.run(100);
        assertThat(late.payloads()).containsExactly("new");
    }

    @Test
    void retainedFlagIsShownOnlyToThoseWhoAsk() {
        Client plain = world.subscribed("plain", "t", 1);
        Client asPublished = world.connected("rap");
        asPublished.subscribe(
                new Subscription(
                        new AddressFilter("t"), 1, false, true, RetainHandling.DO_NOT_SEND, 0));
        publisher.publish(World.message("t", "x", 1, true, -1));
        world.run(100);
        assertThat(plain.got.getFirst().retained()).isFalse();
        assertThat(asPublished.got.getFirst().retained()).isTrue();
    }

    @Test
    void expiredMessagesAreNotDelivered() {
        Client first = world.connected("c", false, 3600, 10);
        first.subscribe("t", 1);
        first.session().close(End.NORMAL);
        publisher.publish(World.message("t", "short", 1, false, 5));
        publisher.publish(World.message("t", "long", 1, false, 50));
        world.run(6_000);
        Client second = world.connected("c", false, 3600, 10);
        world.run(100);
        assertThat(second.payloads()).containsExactly("long");
    }
}
