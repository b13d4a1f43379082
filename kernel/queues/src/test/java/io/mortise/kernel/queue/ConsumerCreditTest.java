// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** The operations on which a protocol with link credit and drains relies. */
class ConsumerCreditTest {
    private final QueueWorld world = new QueueWorld();
    private final MemoryPartition log = world.topics.add("t", 1).partitions().getFirst();
    private final Queue queue =
            world.declare("q", true, QueueOptions.DEFAULT.withMaxPriority(9), "t/#", "u/#");

    /** Returns the payloads that a consumer has received at the moment when it has caught up. */
    private List<String> drain(TestConsumer consumer) {
        return world.await(consumer.consumer.caughtUp().thenApply(_ -> consumer.payloads()));
    }

    private TestConsumer withoutCredit(@Nullable String selector) {
        var consumer =
                new TestConsumer(
                        queue, new ConsumerSpec(world.loop, 1, 0, true), _ -> true, selector);
        consumer.consumer.prefetch(0);
        return consumer;
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "n >= 0")
    void aDrainFindsMessagesOnDiskUpToTheCredit(@Nullable String selector) {
        TestConsumer consumer = withoutCredit(selector);
        world.publishedNumbers("t/a", 0, 2_000);
        log.cold = true;
        log.readNanos = 30_000_000;
        assertThat(drain(consumer)).isEmpty();
        consumer.consumer.prefetch(1);
        assertThat(drain(consumer)).containsExactly("0");
        consumer.most = 2;
        consumer.consumer.prefetch(5_000);
        assertThat(drain(consumer)).hasSize(2);
        consumer.most = 5_000;
        consumer.consumer.resume();
        assertThat(drain(consumer)).hasSize(2_000);
    }

    @Test
    void aDrainWithoutSettlementsGoesBeyondThePrefetch() {
        world.publishedNumbers("t/a", 0, 10);
        assertThat(drain(new TestConsumer(queue, new ConsumerSpec(world.loop, 3, 0, false))))
                .hasSize(10);
    }

    @Test
    void aConsumerWithoutCreditDoesNotDisturbTheOrder() {
        world.publishedNumbers("t/a", 0, 3);
        withoutCredit(null).most = 0;
        assertThat(drain(new TestConsumer(world, queue, 10))).containsExactly("0", "1", "2");
        assertThat(world.counts(queue).consumers()).isEqualTo(2);
    }

    @Test
    void aDrainWaitsForAMessageThatAnotherConsumerDeclines() {
        Executor slow = task -> world.scheduler.schedule(task, 50_000_000);
        new TestConsumer(queue, new ConsumerSpec(slow, 1, 0, true)).most = 0;
        world.published("t/a", "1");
        assertThat(drain(new TestConsumer(world, queue, 10))).containsExactly("1");
    }

    @Test
    void aDrainEndsIfTheLogDoesNotRespond() {
        world.published("t/a", "1");
        world.run(10);
        log.cold = true;
        log.readNanos = TimeUnit.HOURS.toNanos(1);
        var consumer = new TestConsumer(world, queue, 10);
        var timed = consumer.consumer.caughtUp().toCompletableFuture();
        world.run(29_000);
        assertThat(timed).isNotDone();
        var pending = consumer.consumer.caughtUp().toCompletableFuture();
        world.run(2_000);
        assertThat(timed).isCompleted();
        consumer.consumer.close();
        world.run(1);
        assertThat(pending).isCompleted();
    }

    /** Returns a consumer that has received "1", and to which "2" is in transit. */
    private TestConsumer withMessageInTransit(int prefetch) {
        Executor slow = task -> world.scheduler.schedule(task, 50_000_000);
        var consumer = new TestConsumer(queue, new ConsumerSpec(slow, prefetch, 0, true));
        for (String payload : List.of("1", "2")) {
            world.run(200);
            world.published("t/a", payload);
            if (prefetch == 0) {
                consumer.consumer.take();
            }
        }
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("1");
        return consumer;
    }

    @ParameterizedTest
    @ValueSource(strings = {"release", "fail", "giveBack"})
    void aMessageThatIsReturnedWithoutCreditPrecedesOneInTransit(String how) {
        TestConsumer consumer = withMessageInTransit(5);
        consumer.consumer.prefetch(0);
        switch (how) {
            case "release" -> consumer.consumer.release(consumer.tag("1"));
            case "fail" -> consumer.consumer.fail(consumer.tag("1"));
            default -> consumer.consumer.giveBack(consumer.tag("1"));
        }
        consumer.consumer.prefetch(5);
        world.run(200);
        assertThat(consumer.payloads()).containsExactly("1", "1", "2");
        assertThat(consumer.got.getLast().redelivered()).isFalse();
    }

    @Test
    void aReturnDoesNotRecallTheAnswerToATake() {
        TestConsumer consumer = withMessageInTransit(0);
        consumer.consumer.prefetch(0);
        consumer.consumer.release(consumer.tag("1"));
        world.run(200);
        assertThat(consumer.payloads()).containsExactly("1", "2");
    }

    @Test
    void givingBackIsNotCounted() {
        world.await(queue.change(queue.spec().options().withDeliveryLimit(1), world.loop));
        world.published("t/a", "1");
        var consumer = new TestConsumer(world, queue, 10);
        for (LongConsumer settle :
                List.<LongConsumer>of(
                        consumer.consumer::giveBack,
                        consumer.consumer::fail,
                        consumer.consumer::giveBack)) {
            drain(consumer);
            settle.accept(consumer.tag("1"));
        }
        drain(consumer);
        assertThat(consumer.got).extracting(TestConsumer.Got::returns).containsExactly(0, 0, 1, 1);
    }
}
