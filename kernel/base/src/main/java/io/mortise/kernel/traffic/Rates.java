// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.traffic;

/** Messages and bytes per second. The components are members of the HTTP API. */
public record Rates(double messagesIn, double bytesIn, double messagesOut, double bytesOut) {
    public static final Rates ZERO = new Rates(0, 0, 0, 0);

    public static Rates of(Volume volume, double seconds) {
        return new Rates(
                rate(volume.messagesIn(), seconds),
                rate(volume.bytesIn(), seconds),
                rate(volume.messagesOut(), seconds),
                rate(volume.bytesOut(), seconds));
    }

    public Rates plus(Rates other) {
        return new Rates(
                messagesIn + other.messagesIn,
                bytesIn + other.bytesIn,
                messagesOut + other.messagesOut,
                bytesOut + other.bytesOut);
    }

    /** Rounds to three decimals, which keeps responses short. */
    private static double rate(long count, double seconds) {
        return Math.rint(count / seconds * 1_000) / 1_000;
    }
}
