// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

/**
 * Input that a connector needs, but that is missing, damaged or deleted. The broker fails the
 * connector at a gap. Only with {@code errors.tolerance} {@code all} does it count the gap and
 * continue.
 *
 * @param description names the missing range and the cause, as a clause
 * @param size the number of missing offsets, or 1 if it is unknown
 * @param remedy the sentence that tells the operator how to continue, without its full stop
 * @since 1.2
 */
public record InputGap(String description, long size, String remedy) {
    /**
     * Describes offsets that the operator can pass by setting a position.
     *
     * @param from the first missing offset
     * @param end the offset after the last missing one
     * @param cause completes the clause "offsets 1 to 2 of PARTITION"
     * @param position the position at which the connector can resume
     */
    public static InputGap ofOffsets(
            String connector,
            String partition,
            long from,
            long end,
            String cause,
            String position) {
        return new InputGap(
                "offsets %d to %d of %s %s".formatted(from, end - 1, partition, cause),
                end - from,
                "To continue without them, pause the connector, run 'mortise connector positions %s --set %s=%s', and resume it"
                        .formatted(connector, partition, position));
    }

    /** Returns the refusal with which a task fails at this gap. */
    public RefusedException refusal() {
        return new RefusedException(
                Reason.OFFSET_OUT_OF_RANGE,
                description + ". " + remedy + "; or set errors.tolerance to all");
    }
}
