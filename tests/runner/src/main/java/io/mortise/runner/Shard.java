// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One of several parts of a run that take about the same time.
 *
 * @param number from 1 to {@code count}
 */
record Shard(int number, int count) {
    /** Parses {@code K/N}. */
    static Shard parse(String text) {
        String[] parts = text.split("/", 2);
        return new Shard(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
    }

    /**
     * Returns the groups of this shard. Each group, in the given order, goes to the shard that has
     * the least work so far, so the long ones should come first.
     */
    List<TestGroup> select(List<TestGroup> groups) {
        long[] seconds = new long[count];
        List<TestGroup> selected = new ArrayList<>();
        for (TestGroup group : groups) {
            int lightest =
                    IntStream.range(0, count)
                            .boxed()
                            .min(Comparator.comparingLong(shard -> seconds[shard]))
                            .orElseThrow();
            seconds[lightest] += group.seconds();
            if (lightest == number - 1) {
                selected.add(group);
            }
        }
        return selected;
    }
}
