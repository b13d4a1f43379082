// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.Selector;
import io.mortise.spi.queue.SelectorValues;
import io.mortise.spi.record.Header;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

/** Selectors on consumers and in declarations. */
class ConsumerSelectorTest {
    private final QueueWorld world = new QueueWorld();
    private final MemoryPartition log = world.topics.add("t", 1).partitions().getFirst();
    private final Queue queue =
            world.declare("q", true, QueueOptions.DEFAULT.withMaxPriority(9), "t/#", "u/#");

    private TestConsumer select(int prefetch, String selector) {
        var consumer = new TestConsumer(world, queue, prefetch, selector);
        world.await(consumer.consumer.caughtUp());
        return consumer;
    }

    @Test
    void findsOneMessageBehindManyAndDoesNotReadThemAgain() {
        world.publishedNumbers("t/a", 0, 100_001);
        log.cold = true;
        long start = System.nanoTime();
        TestConsumer first = select(10, "n >= 100000");
        System.out.printf(
                "one message behind 100 000: %d ms%n", (System.nanoTime() - start) / 1_000_000);
        assertThat(first.payloads()).containsExactly("100000");
        first.consumer.acknowledgeUpTo(Long.MAX_VALUE);
        first.consumer.close();

        long before = log.readBytes;
        world.publishedNumbers("t/a", 100_001, 100_002);
        assertThat(select(10, "n >= 100000").payloads()).containsExactly("100001");
        assertThat(log.readBytes - before).isLessThan(1_000);
    }

    @Test
    void eachRequestFindsItsReplyWithANewSelector() {
        world.published("t/a", "abandoned");
        for (int i = 0; i < 40; i++) {
            String id = "id" + i;
            TestConsumer requester = select(1, "JMSCorrelationID = '" + id + "'");
            world.publishedWith("t/a", id, new Header("correlation-id", id.getBytes(UTF_8)));
            world.run(10);
            assertThat(requester.payloads()).containsExactly(id);
            requester.consumer.acknowledge(requester.tag(id));
            requester.consumer.close();
        }
        assertThat(world.counts(queue).ready()).isOne();
    }

    @Test
    void aFullConsumerBlocksNoOtherAndKeepsItsOrder() {
        world.topics.add("u", 3);
        TestConsumer low = select(1, "n < 4");
        TestConsumer high = select(10, "n >= 4");
        for (int i = 0; i < 8; i++) {
            world.publishedNumbers("u/" + i, i, i + 1);
        }
        assertThat(high.payloads()).containsExactly("4", "5", "6", "7");
        low.consumer.prefetch(10);
        world.run(10);
        assertThat(low.payloads()).containsExactly("0", "1", "2", "3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n > 0", "n >= 1"})
    void consumersOfTheSameMessagesTakeTurns(String other) {
        TestConsumer one = select(10, "n > 0");
        TestConsumer two = select(10, other);
        for (int i = 0; i < 5; i++) {
            world.publishedNumbers("t/a", i, i + 1);
        }
        assertThat(one.payloads()).containsExactly("1", "3");
        assertThat(two.payloads()).containsExactly("2", "4");
    }

    @Test
    void anUnreadableMessageWaitsForAConsumerThatMayReadIt() {
        world.publishedNumbers("t/secret", 0, 1);
        world.publishedNumbers("t/a", 1, 2);
        var limited =
                new TestConsumer(
                        queue,
                        new ConsumerSpec(world.loop, 10, 0, true),
                        it -> it.address().toString().equals("t/a"),
                        "n >= 0");
        world.await(limited.consumer.caughtUp());
        assertThat(limited.payloads()).containsExactly("1");
        assertThat(select(10, "n >= 0").payloads()).containsExactly("0");
    }

    @Test
    void takeIsAnsweredWhileOtherMessagesWait() {
        world.publishedNumbers("t/a", 0, 3);
        TestConsumer taker = select(0, "n = 1");
        taker.consumer.take();
        taker.consumer.take();
        world.run(10);
        assertThat(taker.payloads()).containsExactly("1");
        assertThat(taker.empty).isOne();
    }

    @Test
    void passedMessagesExpireAndArePurged() {
        TestConsumer consumer = select(10, "n = 9");
        world.publishedNumbers("t/a", 0, 3);
        assertThat(world.await(queue.purge(world.loop))).isEqualTo(3);
        world.await(queue.change(queue.spec().options().withMessageTtl(500), world.loop));
        world.publishedNumbers("t/a", 3, 10);
        world.run(1_000);
        assertThat(world.counts(queue).ready()).isZero();
        assertThat(consumer.payloads()).containsExactly("9");
    }

    @Test
    void typedValuesSurviveTheCopyOfAStraggler() {
        var values = new SelectorValues();
        values.put("n", 2);
        world.publishedWith("t/a", "typed", values.toHeader(), new Header("m.b", new byte[] {7}));
        world.run(10_000);
        log.retain(1);
        world.run(3_000);
        log.retain(1);
        assertThat(log.logStartOffset()).isOne();
        var consumer =
                new TestConsumer(
                        queue,
                        new ConsumerSpec(world.loop, 10, 0, true),
                        it -> it.reserved('b') != null,
                        "n = 2");
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("typed");
    }

    private Queue declareSelecting(String selector) {
        var spec = new QueueSpec(TenantId.DEFAULT, "s", true, QueueOptions.DEFAULT, Map.of());
        var filter = new QueueFilter(new AddressFilter("t/#"), new Selector(selector));
        return world.await(world.registry.declareSelecting(spec, List.of(filter), world.loop))
                .queue();
    }

    @Test
    void aDeclaredSelectorSurvivesACrash() {
        declareSelecting("n > 1");
        world.crash();
        world.publishedNumbers("t/a", 0, 3);
        assertThat(world.counts(world.find("s")).ready()).isOne();
    }

    @Test
    void refusesInvalidSelectorsAndQueuesOrderedByKey() {
        List<Runnable> uses =
                List.of(
                        () -> declareSelecting("n >"),
                        () -> select(1, "n >"),
                        () -> new TestBrowser(world, queue, "n >"),
                        () -> world.registry.validate(new Selector("n >")));
        for (Runnable use : uses) {
            assertThatThrownBy(use::run)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("character 4");
        }
        assertThat(world.registry.find(TenantId.DEFAULT, "s")).isNull();
        Queue ordered = world.declare("o", true, QueueOptions.DEFAULT.withOrderedByKey(true));
        assertThatThrownBy(() -> new TestConsumer(world, ordered, 1, "n > 1"))
                .hasMessageContaining("ordered by key");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    n > 1                                                | typed text
                    s > 1                                                | text
                    NOT (s > 1)                                          | typed malformed
                    s = '2'                                              | typed text malformed
                    n = '2' OR n <> '2'                                  | text
                    n = s                                                | text
                    n LIKE '2'                                           | text
                    s NOT BETWEEN 5 AND 6                                | text
                    s + 1 = 3                                            | text
                    n = 2L AND n = 2.0d                                  | typed text
                    flag AND flag = TRUE AND flag IS NOT NULL            | typed
                    ratio = 1.1f AND nan <> nan AND NOT (nan > 0)        | typed
                    JMSPriority = 4 AND JMSTimestamp > 0                 | text
                    JMSPriority = 7                                      | urgent
                    "m.publisher" IS NULL OR "m.publisher" <> 'id'       | urgent text malformed
                    """)
    void appliesTheTypeRulesOfEachMessage(String selector, String expected) {
        var values = new SelectorValues();
        values.put("n", 2);
        values.put("flag", true);
        values.put("ratio", 1.1f);
        values.put("nan", Double.NaN);
        values.put(SelectorValues.PUBLISHER, "id");
        var text = new Header("s", new byte[] {'2'});
        world.publishedWith("t/a", "typed", values.toHeader(), text);
        world.publishedWith("t/a", "text", new Header("n", text.value()), text);
        world.publishedWith("t/a", "malformed", new Header("m.t", new byte[] {0, 100}), text);
        world.publishedWith("t/a", "urgent", QueueWorld.priority(7));
        assertThat(String.join(" ", select(10, selector).payloads())).isEqualTo(expected);
    }
}
