// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.delivery.append.AppendRound;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionWriter;
import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Appends to a partition that another node leads: each answer takes its time. */
final class PartitionWriterTest {
    private static final long ANSWER_NANOS = 10_000_000;

    private final FakeScheduler scheduler = new FakeScheduler(new FakeClock());
    private final MemoryTopics topics = new MemoryTopics(scheduler);
    private final MemoryTopics.MemoryTopic topic = topics.add("t", 1);
    private final LoopTurn turn =
            new LoopTurn(scheduler::execute, new UnpooledByteBufAllocator(false, true));
    private final PartitionWriter writer =
            new PartitionWriter(new AppendRound(turn, new AppendOrder(new FakeClock())), topic, 0);
    private final List<String> told = new ArrayList<>();

    PartitionWriterTest() {
        topic.answerNanos = ANSWER_NANOS;
    }

    /** One turn of the loop with these records. */
    private void publish(AckLevel level, String... keys) {
        for (String key : keys) {
            byte[] bytes = key.getBytes(UTF_8);
            writer.append(
                    new PublishSequence(),
                    1,
                    bytes,
                    0,
                    bytes.length,
                    null,
                    Unpooled.EMPTY_BUFFER,
                    0,
                    level,
                    refusal -> told.add(key + (refusal == null ? "" : " " + refusal.reason())),
                    (in, partition, offset) -> told.add(key + "@" + offset));
        }
        scheduler.advanceNanos(0);
    }

    @Test
    void whatFollowsWaitsForThePlaceOfWhatWentBefore() {
        publish(AckLevel.DURABLE, "a", "b");
        publish(AckLevel.SEQUENCED, "c");
        publish(AckLevel.DURABLE, "d");
        assertThat(told).isEmpty();
        assertThat(writer.blocked()).isTrue();
        writer.whenOpen(() -> told.add("open"));
        scheduler.advanceNanos(10 * ANSWER_NANOS);
        assertThat(told).containsExactly("a@0", "b@1", "a", "b", "c@2", "c", "d@3", "open", "d");
        assertThat(writer.blocked()).isFalse();
    }

    @Test
    void aPartitionThatIsFullThereIsTriedAgain() {
        topic.fill();
        publish(AckLevel.DURABLE, "a");
        publish(AckLevel.DURABLE, "b");
        scheduler.advanceNanos(10 * ANSWER_NANOS);
        assertThat(told).isEmpty();
        topics.heal();
        scheduler.advanceNanos(10 * ANSWER_NANOS);
        assertThat(told).containsExactly("a@0", "b@1", "a", "b");
    }

    @Test
    void aRefusalThatComesLateHoldsUpNothing() {
        topic.unlead();
        publish(AckLevel.DURABLE, "a");
        scheduler.advanceNanos(2 * ANSWER_NANOS);
        topic.lead();
        publish(AckLevel.DURABLE, "b");
        scheduler.advanceNanos(10 * ANSWER_NANOS);
        assertThat(told).containsExactly("a NOT_READY", "b@0", "b");
    }

    @Test
    void noBatchPassesOneWhoseRefusalIsUnreported() {
        topic.unlead();
        publish(AckLevel.DURABLE, "a");
        publish(AckLevel.DURABLE, "b");
        scheduler.advanceNanos(ANSWER_NANOS);
        topic.lead();
        scheduler.advanceNanos(10 * ANSWER_NANOS);
        publish(AckLevel.DURABLE, "a", "b");
        scheduler.advanceNanos(10 * ANSWER_NANOS);

        assertThat(told).containsExactly("a NOT_READY", "b NOT_READY", "a@0", "b@1", "a", "b");
    }

    @Test
    void whatAnotherNodeLeadsIsRefusedAsSuch() {
        topic.answerNanos = 0;
        topic.elsewhere = index -> true;
        publish(AckLevel.DURABLE, "a");
        scheduler.advanceNanos(0);
        assertThat(told).containsExactly("a NOT_LEADER");
    }
}
