// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicNack;
import io.mortise.protocol.amqp.traffic.Flow.Step;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

class ConfirmsTest {
    private final TestClient client = new TestClient();
    private final ClientChannel channel = client.channel(1);
    private final Confirms confirms = channel.confirms();

    private void publish(int messages) {
        for (int i = 0; i < messages; i++) {
            confirms.number();
        }
    }

    @Test
    void whatIsDoneInOneTurnIsOneAnswer() {
        publish(4);
        for (long number : new long[] {3, 1, 2}) {
            confirms.complete(number, true);
        }
        assertThat(client.received()).containsExactly(new BasicAck(3, true));
        assertThat(confirms.unanswered()).isEqualTo(1);
        assertThat(channel.flow().of(Step.CONFIRMED)).isEqualTo(3);
    }

    @Test
    void aMessageWaitsForThoseBeforeIt() {
        publish(3);
        confirms.complete(2, true);
        assertThat(client.received()).isEmpty();
        confirms.complete(1, true);
        assertThat(client.received()).containsExactly(new BasicAck(2, true));
        confirms.complete(3, true);
        assertThat(client.received()).containsExactly(new BasicAck(3, false));
    }

    @Test
    void onlyWhatWasRefusedIsAnsweredSo() {
        publish(5);
        for (long number = 1; number <= 5; number++) {
            confirms.complete(number, number != 3);
        }
        assertThat(client.received())
                .containsExactly(
                        new BasicAck(2, true),
                        new BasicNack(3, false, false),
                        new BasicAck(5, true));
        assertThat(channel.flow().of(Step.CONFIRMED)).isEqualTo(4);
    }

    /** As a client counts: an answer for many is for all below it that have none. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void everyMessageHasOneAnswerAndTheRightOne(long seed) {
        Random random = new Random(seed);
        List<Long> open = new ArrayList<>();
        TreeMap<Long, Boolean> unanswered = new TreeMap<>();
        for (int step = 0; step < 5_000; step++) {
            if (random.nextInt(2) == 0) {
                long number = confirms.number();
                open.add(number);
                unanswered.put(number, random.nextInt(5) > 0);
            } else if (!open.isEmpty()) {
                long number = open.remove(random.nextInt(Math.min(open.size(), 8)));
                confirms.complete(number, unanswered.get(number));
            }
            if (random.nextInt(6) == 0) {
                client.received().forEach(it -> answer(it, unanswered, open));
                assertThat(confirms.unanswered()).isEqualTo(unanswered.size());
            }
        }
        open.forEach(number -> confirms.complete(number, unanswered.get(number)));
        open.clear();
        client.received().forEach(it -> answer(it, unanswered, open));
        assertThat(unanswered).isEmpty();
    }

    private static void answer(Object answer, TreeMap<Long, Boolean> unanswered, List<Long> open) {
        boolean safe = answer instanceof BasicAck;
        long last = answer instanceof BasicAck ack ? ack.deliveryTag() : tag(answer);
        boolean multiple = answer instanceof BasicAck ack && ack.multiple();
        for (long each : List.copyOf(unanswered.headMap(last, true).keySet())) {
            if (multiple || each == last) {
                assertThat(open).doesNotContain(each);
                assertThat(unanswered.remove(each)).as("%s for %d", answer, each).isEqualTo(safe);
            }
        }
        assertThat(unanswered).doesNotContainKey(last);
    }

    private static long tag(Object answer) {
        return ((BasicNack) answer).deliveryTag();
    }
}
