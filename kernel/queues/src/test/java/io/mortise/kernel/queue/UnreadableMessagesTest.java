// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Queues that drop the messages that their consumers may not read. */
class UnreadableMessagesTest {
    private final QueueWorld world = new QueueWorld();

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "n >= 0")
    void onlyUnreadableMessagesAreDropped(@Nullable String selector) {
        world.topics.add("t", 2);
        Queue queue = world.declare("q", false, QueueOptions.DEFAULT, "t/#");
        Set<String> denied = new HashSet<>(Set.of("t/secret"));
        Predicate<StoredMessage> readable = it -> !denied.contains(it.address().toString());
        queue.dropUnreadable(readable);
        world.publishedNumbers("t/secret", 0, 2);
        assertThat(world.counts(queue).ready()).as("without a consumer").isZero();

        world.publishedNumbers("t/later", 2, 3);
        assertThat(world.counts(queue).ready()).isOne();
        denied.add("t/later");
        world.publishedNumbers("t/open", 3, 5);
        var spec = new ConsumerSpec(world.loop, 1, 0, true);
        var consumer = new TestConsumer(queue, spec, readable, selector);
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("3");
        assertThat(world.counts(queue).ready()).isOne();

        world.publishedNumbers("t/secret", 5, 7);
        consumer.consumer.prefetch(10);
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("3", "4");
        assertThat(world.counts(queue).ready()).isZero();
        assertThat(world.metrics.count("mortise_queue_denied_messages_total")).isEqualTo(5);
        assertThat(world.metrics.count("mortise_queue_dead_messages_total")).isZero();
    }
}
