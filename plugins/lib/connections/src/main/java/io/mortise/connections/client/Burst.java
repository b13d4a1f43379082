// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.client;

import java.util.ArrayList;
import java.util.List;

/**
 * A group of messages that are all sent before any is read. Counts and sizes vary, so that the code
 * for single messages and for a saturated connection both runs.
 */
public record Burst(int messages, int payloadBytes) {
    private static final int[] COUNTS = {1, 3, 200, 20, 60};
    private static final int[] SIZES = {100, 100, 16, 100, 100, 100, 1500};

    /** Splits a total number of messages into bursts. */
    public static List<Burst> of(int messages) {
        var bursts = new ArrayList<Burst>();
        int left = messages;
        while (left > 0) {
            int count = Math.min(left, COUNTS[bursts.size() % COUNTS.length]);
            bursts.add(new Burst(count, SIZES[bursts.size() % SIZES.length]));
            left -= count;
        }
        return bursts;
    }

    public byte[] payload() {
        return new byte[payloadBytes];
    }
}
