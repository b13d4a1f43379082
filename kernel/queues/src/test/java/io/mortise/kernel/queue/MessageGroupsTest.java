// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executor;

/** Groups of messages that stay with one consumer. A payload's first character is its group. */
class MessageGroupsTest {
    private final QueueWorld world = new QueueWorld();
    private Queue queue;

    @BeforeEach
    void declare() {
        world.topics.add("t", 4);
        queue =
                world.declare(
                        "q",
                        true,
                        QueueOptions.DEFAULT.withDeliveryLimit(-1).withMaxPriority(9),
                        "t/#");
        queue.groupBy("group");
    }

    private static Header header(String name, String value) {
        return new Header(name, value.getBytes(UTF_8));
    }

    /** Spreads the messages of a group over the partitions. */
    private void publish(String... payloads) {
        for (String payload : payloads) {
            world.publishedWith(
                    "t/" + payload,
                    payload,
                    header("group", payload.substring(0, 1)),
                    header("n", payload.substring(1)));
        }
        world.run(10);
    }

    private TestConsumer consume(int prefetch, @Nullable String selector) {
        var consumer =
                new TestConsumer(
                        queue,
                        new ConsumerSpec(world.loop, prefetch, 0, true),
                        _ -> true,
                        selector);
        world.run(10);
        return consumer;
    }

    private void acknowledge(TestConsumer consumer, String payload) {
        consumer.consumer.acknowledge(consumer.tag(payload));
        world.run(10);
    }

    @Test
    void aGroupStaysWithItsConsumerAlsoWhileItHasNoUnsettledMessage() {
        TestConsumer first = consume(10, null);
        TestConsumer second = consume(10, null);
        publish("a1", "b1", "b2");
        acknowledge(first, "a1");
        publish("a2", "a3", "b3");

        assertThat(first.payloads()).containsExactly("a1", "a2", "a3");
        assertThat(second.payloads()).containsExactly("b1", "b2", "b3");
    }

    @Test
    void messagesWithoutAGroupGoToAllConsumers() {
        TestConsumer first = consume(10, null);
        TestConsumer second = consume(10, null);
        world.publishedNumbers("t/a", 0, 4);

        assertThat(first.got).hasSize(2).hasSameSizeAs(second.got);
    }

    @Test
    void aFullConsumerHoldsUpTheQueueButNoDrain() {
        TestConsumer full = consume(1, null);
        TestConsumer idle = consume(10, null);
        publish("a1", "a2", "b1");

        var drained = idle.consumer.caughtUp().toCompletableFuture();
        world.run(500);
        assertThat(drained).isDone();
        assertThat(idle.got).isEmpty();

        acknowledge(full, "a1");
        assertThat(full.payloads()).containsExactly("a1", "a2");
        assertThat(idle.payloads()).containsExactly("b1");
    }

    @Test
    void aGroupMovesOnlyWhenItsCancelledConsumerHasSettledEverything() {
        TestConsumer leaving = consume(10, null);
        TestConsumer staying = consume(10, null);
        publish("a1", "a2");
        leaving.consumer.cancel();
        publish("a3");
        acknowledge(leaving, "a1");
        assertThat(staying.got).isEmpty();

        leaving.consumer.fail(leaving.tag("a2"));
        world.run(10);
        assertThat(staying.payloads()).containsExactly("a2", "a3");
    }

    /**
     * The commands are those of a JMS rollback: end the credit, return everything, grant credit.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageInTransitDoesNotOvertakeThoseThatAStoppedConsumerReturns(boolean selects) {
        Executor slow = task -> world.scheduler.schedule(task, 50_000_000);
        var holder =
                new TestConsumer(
                        queue,
                        new ConsumerSpec(slow, 5, 0, true),
                        _ -> true,
                        selects ? "n > 0" : null);
        publish("a1", "a2");
        world.run(200);
        TestConsumer other = consume(10, null);
        publish("a3");
        assertThat(holder.payloads()).containsExactly("a1", "a2");

        holder.consumer.prefetch(0);
        holder.consumer.fail(holder.tag("a1"));
        holder.consumer.giveBack(holder.tag("a2"));
        holder.consumer.prefetch(5);
        holder.got.clear();
        world.run(200);

        assertThat(holder.payloads()).containsExactly("a1", "a2", "a3");
        assertThat(holder.got).extracting(TestConsumer.Got::returns).containsExactly(1, 0, 0);
        assertThat(other.got).isEmpty();
    }

    @Test
    void messagesThatTheHolderDoesNotSelectGetOneOtherHolder() {
        TestConsumer low = consume(10, "n < 3");
        List<TestConsumer> high = List.of(consume(10, "n >= 3"), consume(10, "n >= 3"));
        publish("a1", "a3", "a2", "a4", "a5");

        assertThat(low.payloads()).containsExactly("a1", "a2");
        assertThat(high)
                .extracting(TestConsumer::payloads)
                .containsExactlyInAnyOrder(List.of("a3", "a4", "a5"), List.of());
    }

    @Test
    void aGroupInUseOutlastsMoreNewGroupsThanAreRemembered() {
        TestConsumer first = consume(1, null);
        publish("a1");
        var second = new TestConsumer(queue, new ConsumerSpec(world.loop, 1_000, 0, false));
        for (int i = 0; i < 10_100; i++) {
            world.publish("t/a", "x", List.of(header("group", "group-" + i)), null);
            world.run(i % 500 == 0 ? 10 : 0);
        }
        publish("a2");
        world.run(1_000);
        assertThat(second.got).hasSize(10_100);

        acknowledge(first, "a1");
        assertThat(first.payloads()).containsExactly("a1", "a2");
    }

    /** Consumers come and go, with and without a selector, and settle their oldest message. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void everyGroupIsProcessedInOrder(long seed) {
        var random = new Random(seed);
        List<TestConsumer> consumers = new ArrayList<>();
        Map<Character, Integer> published = new HashMap<>();
        Map<Character, Integer> processed = new HashMap<>();
        for (int step = 0; step < 1_200; step++) {
            int choice = step < 400 ? random.nextInt(10) : 9;
            if (choice < 3) {
                char group = (char) ('a' + random.nextInt(5));
                publish("" + group + published.merge(group, 1, Integer::sum));
            } else if (consumers.isEmpty() || (choice == 3 && consumers.size() < 4)) {
                consumers.add(
                        consume(
                                1 + random.nextInt(4),
                                random.nextBoolean() ? null : "n > -" + random.nextInt(2)));
            } else if (choice == 4 && random.nextBoolean()) {
                consumers.remove(random.nextInt(consumers.size())).consumer.close();
            } else {
                TestConsumer consumer = consumers.get(random.nextInt(consumers.size()));
                if (!consumer.got.isEmpty()) {
                    TestConsumer.Got next = consumer.got.removeFirst();
                    char group = next.payload().charAt(0);
                    assertThat(next.payload())
                            .isEqualTo("" + group + processed.merge(group, 1, Integer::sum));
                    consumer.consumer.acknowledge(next.tag());
                }
            }
            world.run(random.nextInt(3));
        }
        assertThat(processed).isEqualTo(published);
    }
}
