// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.edge;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Generates numbered JSON messages of about 1 000 bytes, which compress poorly. */
final class Readings {
    private Readings() {}

    static List<String> of(int count) {
        var random = new Random(count);
        return IntStream.range(0, count)
                .mapToObj(
                        n ->
                                random.ints(197, 1_000, 10_000)
                                        .mapToObj(Integer::toString)
                                        .collect(joining(",", "{\"n\":" + n + ",\"v\":[", "]}")))
                .toList();
    }
}
