// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.SplittableRandom;
import java.util.stream.IntStream;

final class ReplyOrderTest {
    private final ReplyOrder order = new ReplyOrder();

    @Test
    void aFollowerStaysSpareUntilItConfirmsAnEntryFirst() {
        assertThat(isSpare(0, 5, 3)).isFalse();
        assertThat(isSpare(1, 5, 3)).isTrue();
        assertThat(isSpare(0, 5, 3)).isFalse();
        assertThat(isSpare(1, 5, 3)).isTrue();

        assertThat(isSpare(1, 6, 3)).isFalse();
        assertThat(isSpare(0, 6, 3)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 7})
    void theLeaderAndTheFollowersThatAreNotSpareFormAMajority(int voters) {
        var random = new SplittableRandom(voters);
        long[] matches = new long[voters - 1];
        for (int step = 0; step < 1_000; step++) {
            int follower = random.nextInt(matches.length);
            matches[follower] = Math.max(matches[follower], step / 4 - random.nextInt(3));

            long needed =
                    IntStream.range(0, matches.length)
                            .filter(it -> !isSpare(it, matches[it], voters))
                            .count();
            assertThat(1 + needed).isGreaterThan(voters / 2);
        }
    }

    private boolean isSpare(int follower, long matchIndex, int voters) {
        return order.isSpare(RaftPeerId.valueOf("member" + follower), matchIndex, voters);
    }
}
