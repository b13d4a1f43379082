// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.spi.Reason;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Sessions.Will;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a will is published. */
class WillTest {
    private final World world = new World(1);

    @Test
    void willsArePublishedWhenTheConnectionEndsBadly() {
        Client subscriber = world.subscribed("s", "will/#", 1);
        Client good = world.connect("good", true, 0, 10, will("will/good", 0));
        Client bad = world.connect("bad", true, 0, 10, will("will/bad", 0));
        Client kept = world.connect("kept", true, 100, 10, will("will/kept", 0));
        world.run(50);
        good.session().close(End.NORMAL);
        bad.session().close(End.ABNORMAL);
        kept.session().close(End.WITH_WILL);
        world.run(1_000);
        assertThat(subscriber.got.stream().map(Client.Got::address))
                .containsExactlyInAnyOrder("will/bad", "will/kept");
    }

    @Test
    void aDelayedWillIsHeldBackAndDroppedByAReturn() {
        Client subscriber = world.subscribed("s", "will/#", 1);
        Client first = world.connect("c", true, 100, 10, will("will/c", 10));
        world.run(50);
        first.session().close(End.ABNORMAL);
        world.run(9_000);
        Client second = world.connect("c", false, 100, 10, will("will/c", 10));
        world.run(5_000);
        assertThat(subscriber.got).isEmpty();
        second.session().close(End.ABNORMAL);
        world.run(11_000);
        assertThat(subscriber.got).hasSize(1);
        world.run(100_000);
        assertThat(subscriber.got).hasSize(1);
    }

    @Test
    void aTakeoverPublishesTheWillUnlessItIsDelayed() {
        Client subscriber = world.subscribed("s", "will/#", 1);
        world.connect("now", false, 100, 10, will("will/now", 0));
        world.connect("later", false, 100, 10, will("will/later", 5));
        world.connect("clean", false, 100, 10, will("will/clean", 5));
        world.run(100);
        world.connect("now", false, 100, 10, null);
        world.connect("later", false, 100, 10, null);
        world.connect("clean", true, 100, 10, null);
        world.run(20_000);
        assertThat(subscriber.got.stream().map(Client.Got::address))
                .containsExactlyInAnyOrder("will/now", "will/clean");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whoeverConnectsNextComesAfterTheWill(boolean takenOver) {
        MemoryPartition partition = world.topics.add("s", 1).partitions().getFirst();
        Client reader = world.subscribed("r", "s/d", 1);
        Client old = world.connect("d", true, 0, 10, will("s/d", 0));
        world.run(50);
        partition.full = true;
        if (!takenOver) {
            old.close(End.ABNORMAL);
        }
        Client next = world.connect("d", true, 0, 10, null);
        world.run(100);
        assertThat(next.connected()).isFalse();
        partition.makeRoom();
        world.run(100);
        next.publish("s/d", "online", 1);
        world.run(100);
        assertThat(reader.payloads()).containsExactly("gone", "online");
    }

    @ParameterizedTest
    @CsvSource({
        "a\u0001b, INVALID_TOPIC_NAME",
        "__mortise_sessions/x, NOT_AUTHORIZED",
        "w/denied, NOT_AUTHORIZED",
        "uncreated/x, NOT_AUTHORIZED",
        "w/x, ",
        "$aws/x, ",
        "$delayed/x, INVALID_TOPIC_NAME",
        "$delayed/5/w/x, ",
        "$delayed/5/w/denied, NOT_AUTHORIZED",
    })
    void aWillIsJudgedAsItsPublishWouldBe(String address, @Nullable Reason reason) {
        world.denied.add("WRITE w/denied");
        world.denied.add("CREATE uncreated");
        Client client = world.connect("d", true, 0, 10, will(address, 0));
        world.run(50);
        assertThat(client.refused == null ? null : client.refused.reason()).isEqualTo(reason);
        assertThat(client.connected()).isEqualTo(reason == null);
    }

    @Test
    void aWillWaitsForTheLeaderOfItsPartition() {
        MemoryTopics.MemoryTopic topic = world.topics.add("t", 1);
        Client lost = world.connect("d", true, 0, 10, will("t", 0));
        world.run(50);
        topic.unlead();
        lost.session().close(End.ABNORMAL);
        world.run(5_000);
        topic.lead();
        Client reader = world.subscribed("r", "t", 1);
        world.run(5_000);
        assertThat(reader.payloads()).containsExactly("gone");
        assertThat(world.registry.log().inMemory()).isZero();
    }

    private static Will will(String address, long delaySeconds) {
        return new Will(World.message(address, "gone", 1), delaySeconds);
    }
}
