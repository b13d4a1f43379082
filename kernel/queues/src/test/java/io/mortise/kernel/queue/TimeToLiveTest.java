// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static io.mortise.kernel.queue.QueueWorld.due;
import static io.mortise.kernel.queue.QueueWorld.lives;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryTopics.MemoryTopic;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A time to live starts when the queue can first deliver the message. */
@Tag("no-rerun")
class TimeToLiveTest {
    private static final QueueOptions KEEPS = QueueOptions.DEFAULT.withKeepsDead(true);

    private final QueueWorld world = new QueueWorld();
    private final MemoryTopic topic = world.topics.add("t", 1);

    private void flushesTake(long millis) {
        topic.partitions().getFirst().forceNanos = millis * 1_000_000;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 200})
    void aWaitingConsumerGetsAMessageAfterASlowFlush(long ttl) {
        Queue byQueue = world.declare("a", true, KEEPS.withMessageTtl(ttl), "t/a");
        Queue byMessage = world.declare("b", true, KEEPS, "t/b");
        List<TestConsumer> consumers =
                List.of(
                        new TestConsumer(world, byQueue, 10),
                        new TestConsumer(world, byMessage, 10));
        flushesTake(500);

        world.published("t/a", "slow");
        world.publishedWith("t/b", "slow", lives(ttl));
        world.run(10);

        assertThat(consumers).allSatisfy(it -> assertThat(it.payloads()).containsExactly("slow"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageWaitsForItsWholeTimeAfterASlowFlush(boolean own) {
        Queue queue = world.declare("q", true, own ? KEEPS : KEEPS.withMessageTtl(200), "t/#");
        flushesTake(500);

        world.publishedWith("t/a", "slow", lives(own ? 200 : 60_000));

        world.run(190);
        assertThat(world.counts(queue).ready()).isEqualTo(1);
        world.run(20);
        assertThat(world.counts(queue).dead()).isEqualTo(1);
    }

    @Test
    void aBurstAfterASlowFlushMayTakeAWhileToReachItsConsumer() {
        Queue queue = world.declare("q", true, KEEPS.withMessageTtl(0), "t/#");
        TestConsumer consumer = new TestConsumer(world, queue, 10_000);
        consumer.most = 0;
        flushesTake(500);
        for (int i = 0; i < 2_000; i++) {
            world.publish("t/a", String.valueOf(i), _ -> {});
        }
        world.run(1_500);

        consumer.most = Integer.MAX_VALUE;
        consumer.consumer.resume();
        world.run(100);

        assertThat(consumer.got).hasSize(2_000);
    }

    @Test
    void aConsumerThatDoesNotReadKeepsNoMessageAlive() {
        Queue queue = world.declare("q", true, KEEPS.withMessageTtl(0), "t/#");
        new TestConsumer(world, queue, 10_000).most = 0;

        world.published("t/a", "1");
        world.run(10);
        world.published("t/a", "2", "3");
        world.run(200);

        assertThat(world.counts(queue).dead()).isEqualTo(3);
    }

    @Test
    void aMessageThatWasHeldBackForAnotherDiskSurvivesACrash() {
        world.topics.add("u", 1);
        world.declare("q", true, KEEPS.withMessageTtl(5_000), "t/#", "u/#");
        flushesTake(60_000);
        world.publish("t/a", "never confirmed", _ -> {});
        world.published("u/a", "held back");
        world.run(10_000);

        world.crash();

        TestConsumer consumer = new TestConsumer(world, world.find("q"), 10);
        world.run(100);
        assertThat(consumer.payloads()).containsExactly("held back");
    }

    @Test
    void aRequeuedMessageKeepsItsStart() {
        Queue queue = world.declare("q", true, KEEPS.withMessageTtl(200), "t/#");
        TestConsumer consumer = new TestConsumer(world, queue, 1);
        flushesTake(500);
        world.published("t/a", "slow");

        world.run(100);
        consumer.consumer.release(consumer.tag("slow"));
        world.run(110);
        consumer.consumer.release(consumer.tag("slow"));
        world.run(10);

        assertThat(consumer.payloads()).containsExactly("slow", "slow");
        assertThat(world.counts(queue).dead()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStartSurvivesACrash(boolean own) {
        world.declare("q", true, own ? KEEPS : KEEPS.withMessageTtl(10_000), "t/#");
        flushesTake(20_000);
        world.publish("t/a", "slow", List.of(lives(own ? 10_000 : 60_000)), _ -> {});
        world.run(21_000);

        world.crash();

        world.run(8_000);
        assertThat(world.counts(world.find("q")).ready()).isEqualTo(1);
        world.run(1_000);
        assertThat(world.counts(world.find("q")).dead()).isEqualTo(1);
    }

    @Test
    void aDelayedMessageWithoutTimeToWaitReachesAWaitingConsumer() {
        Queue queue = world.declare("q", true, KEEPS.withMessageTtl(0), "t/#");
        TestConsumer consumer = new TestConsumer(world, queue, 10);

        world.publishedWith("t/a", "due", due(world.clock.wallMillis() + 1_001));
        world.run(1_100);

        assertThat(consumer.payloads()).containsExactly("due");
    }

    @Test
    void aSharedSubscriptionCountsFromThePublish() {
        var spec =
                new QueueSpec(
                        TenantId.DEFAULT, "$share/g/t/#", true, QueueOptions.DEFAULT, Map.of());
        Queue group =
                world.await(
                                world.registry.declareAny(
                                        spec, List.of(new AddressFilter("t/#")), world.loop))
                        .queue();
        TestConsumer consumer = new TestConsumer(world, group, 10);
        flushesTake(500);

        world.publishedWith("t/a", "expired", lives(200));
        world.publishedWith("t/a", "current", lives(1_000));
        world.run(10);

        assertThat(consumer.payloads()).containsExactly("current");
    }

    @Test
    void messagesWithOneExpirationDieInOrderAlthoughSomeArriveLate() {
        world.topics.add("u", 1);
        Queue queue = world.declare("q", true, KEEPS, "t/#", "u/#");
        TestConsumer deadLetters = TestConsumer.ofDead(world, queue);
        List<String> sent = new ArrayList<>();

        for (int i = 0; i < 40; i++) {
            flushesTake(i % 10 == 5 ? 19 : 1);
            sent.add(String.valueOf(i));
            world.publish(i % 2 == 0 ? "u/a" : "t/a", sent.getLast(), List.of(lives(18)), _ -> {});
            world.run(1);
        }
        world.run(200);

        assertThat(deadLetters.payloads()).isEqualTo(sent);
    }
}
