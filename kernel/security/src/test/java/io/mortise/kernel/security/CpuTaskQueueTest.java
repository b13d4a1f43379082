// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

final class CpuTaskQueueTest {
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final CpuTaskQueue processors = new CpuTaskQueue(threads::add, 2);
    private final List<String> done = new ArrayList<>();

    private void execute(int rank, String name) {
        processors.execute(rank, () -> done.add(name));
    }

    @Test
    void twoAtOnceTheLowestRankFirstAndEqualOnesInOrder() {
        execute(9, "a");
        execute(9, "b");
        execute(3, "suspect");
        execute(0, "first");
        execute(0, "second");
        assertThat(threads).hasSize(2);
        while (!threads.isEmpty()) {
            threads.remove().run();
            assertThat(threads).hasSizeLessThanOrEqualTo(2);
        }
        assertThat(done).containsExactly("a", "b", "first", "second", "suspect");
    }

    @Test
    void aTaskThatThrowsMakesRoomForTheNext() {
        for (int i = 0; i < 3; i++) {
            processors.execute(
                    0,
                    () -> {
                        throw new IllegalStateException("on purpose");
                    });
        }
        execute(0, "next");
        while (!threads.isEmpty()) {
            try {
                threads.remove().run();
            } catch (IllegalStateException onPurpose) {
                done.add("failed");
            }
        }
        assertThat(done).containsExactly("failed", "failed", "failed", "next");
    }
}
