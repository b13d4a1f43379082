// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

/** The notes that consumers add to messages, and their delayed retries. */
class MessageNotesTest {
    private final QueueWorld world = new QueueWorld();
    private Queue queue;

    @BeforeEach
    void declare() {
        world.topics.add("t", 1);
        queue = world.declare("q", true, QueueOptions.DEFAULT.withKeepsDead(true), "t/#");
    }

    private TestConsumer consume(int prefetch) {
        var consumer = new TestConsumer(world, queue, prefetch);
        world.run(100);
        return consumer;
    }

    private static void note(TestConsumer consumer, String payload, String note) {
        assertThat(consumer.consumer.setNote(consumer.tag(payload), note.getBytes(UTF_8))).isTrue();
    }

    /** A partition with few messages is written as a snapshot, and one with many as changes. */
    @ParameterizedTest
    @ValueSource(ints = {4, 500})
    void notesOfActiveAndDeadMessagesSurviveACrash(int count) {
        world.publishedNumbers("t/a", 0, count);
        TestConsumer consumer = consume(4);
        note(consumer, "0", "first");
        note(consumer, "1", "rejected");
        note(consumer, "2", "acknowledged");
        world.await(consumer.consumer.settled());
        note(consumer, "0", "second");
        consumer.consumer.reject(consumer.tag("1"));
        consumer.consumer.acknowledge(consumer.tag("2"));
        world.await(consumer.consumer.settled());

        world.crash();

        queue = world.find("q");
        assertThat(consume(10).notes).isEqualTo(Map.of("0", "second"));
        TestConsumer dead = TestConsumer.ofDead(world, queue);
        world.run(100);
        assertThat(dead.notes).isEqualTo(Map.of("1", "rejected"));
    }

    @Test
    void theLimitOfAQueueFreesTheNotesOfPurgedMessages() {
        world.publishedNumbers("t/a", 0, 600);
        TestConsumer consumer = consume(600);
        assertThat(consumer.consumer.setNote(consumer.tag("0"), new byte[8_193])).isFalse();
        long noted =
                consumer.got.stream()
                        .filter(it -> consumer.consumer.setNote(it.tag(), new byte[8_192]))
                        .count();
        assertThat(noted).isBetween(500L, 512L);

        consumer.consumer.close();
        world.run(100);
        world.await(queue.purge(world.loop));
        world.publishedNumbers("t/a", 600, 601);

        TestConsumer next = consume(1);
        assertThat(next.notes).isEmpty();
        assertThat(next.consumer.setNote(next.tag("600"), new byte[8_192])).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetryWaitsWhileLaterMessagesAreDelivered(boolean failed) {
        world.publishedNumbers("t/a", 0, 2);
        TestConsumer consumer = consume(1);

        consumer.consumer.retryAfter(consumer.tag("0"), 1_000, failed);
        consumer.consumer.prefetch(2);
        world.run(900);
        assertThat(consumer.payloads()).containsExactly("0", "1");

        world.run(200);
        assertThat(consumer.payloads()).containsExactly("0", "1", "0");
        assertThat(consumer.got.getLast().returns()).isEqualTo(failed ? 1 : 0);
    }
}
