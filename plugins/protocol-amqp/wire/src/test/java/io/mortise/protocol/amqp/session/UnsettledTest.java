// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/** Random deliveries and settlements, compared with a sorted map. */
class UnsettledTest {
    private final ClientChannel channel = new TestClient().channel(1);
    private final Unsettled unsettled = new Unsettled();
    private final TreeMap<Long, ChannelConsumer> expected = new TreeMap<>();
    private final List<Long> settled = new ArrayList<>();

    private void note(ChannelConsumer consumer, long queueTag, long tag) {
        assertThat(queueTag).isEqualTo(tag + 1_000);
        assertThat(consumer).isSameAs(expected.remove(tag));
        settled.add(tag);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void settlesWhatTheTagsSayOldestFirst(long seed) {
        Random random = new Random(seed);
        List<ChannelConsumer> consumers = new ArrayList<>();
        for (String tag : List.of("a", "b", "")) { // the last is the one of basic.get
            consumers.add(TestConsumer.of(channel, tag, true));
        }
        long next = 1;
        for (int step = 0; step < 5_000; step++) {
            settled.clear();
            List<Long> before = List.copyOf(expected.keySet());
            long tag = next - random.nextInt(40);
            switch (random.nextInt(40)) {
                case 0 -> {
                    unsettled.settleAll(this::note);
                    assertThat(settled).isEqualTo(before);
                }
                case 1, 2, 3 -> {
                    boolean known = expected.containsKey(tag);
                    assertThat(unsettled.settleUpTo(tag, this::note)).isEqualTo(known);
                    List<Long> upTo = before.stream().filter(it -> known && it <= tag).toList();
                    assertThat(settled).isEqualTo(upTo);
                }
                case 4 -> {
                    ChannelConsumer gone = consumers.get(random.nextInt(3));
                    unsettled.forget(gone);
                    expected.values().removeIf(it -> it == gone);
                }
                case 5 -> takeOutAndPutBack(random);
                case 6, 7, 8, 9, 10, 11, 12, 13, 14, 15 -> {
                    boolean known = expected.containsKey(tag);
                    assertThat(unsettled.settle(tag, this::note)).isEqualTo(known);
                    assertThat(settled).isEqualTo(known ? List.of(tag) : List.of());
                }
                default -> {
                    ChannelConsumer consumer = consumers.get(random.nextInt(3));
                    unsettled.add(next, consumer, next + 1_000);
                    expected.put(next++, consumer);
                }
            }
            check(consumers);
        }
    }

    /** As tx.rollback does. */
    private void takeOutAndPutBack(Random random) {
        List<Unsettled.Delivery> out = new ArrayList<>();
        for (long tag : List.copyOf(expected.keySet())) {
            if (random.nextBoolean()) {
                unsettled.settle(
                        tag,
                        (consumer, queueTag, each) ->
                                out.add(new Unsettled.Delivery(each, consumer, queueTag)));
            }
        }
        unsettled.restore(out);
    }

    private void check(List<ChannelConsumer> consumers) {
        assertThat(unsettled.count()).isEqualTo(expected.size());
        long pushed = expected.values().stream().filter(it -> !it.isBasicGet()).count();
        assertThat(unsettled.pushed()).isEqualTo((int) pushed);
        for (ChannelConsumer consumer : consumers) {
            long own = expected.values().stream().filter(it -> it == consumer).count();
            assertThat(consumer.unsettled()).isEqualTo((int) own);
        }
    }
}
