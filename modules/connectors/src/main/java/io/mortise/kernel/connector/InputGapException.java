// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;

/** Thrown if a sink that tolerates no errors needs records that are deleted or damaged. */
final class InputGapException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Describes the offsets from {@code from} (inclusive) to {@code to} (exclusive).
     *
     * @param damaged true if the records are damaged, and false if they were deleted
     */
    InputGapException(String connector, Partition partition, long from, long to, boolean damaged) {
        super(
                ("offsets %1$d to %2$d of %3$s %4$s. To continue without them, pause the connector,"
                     + " run 'mortise connector positions %5$s --set %3$s=%6$s', and resume it; or"
                     + " set errors.tolerance to all")
                        .formatted(
                                from,
                                to - 1,
                                partition.topic().name() + "-" + partition.index(),
                                damaged ? "are damaged" : "were deleted before they were exported",
                                connector,
                                damaged ? Long.toString(to) : "earliest"),
                null,
                false,
                false);
    }

    /** Returns the refusal with which the task fails. */
    RefusedException refusal() {
        return new RefusedException(Reason.OFFSET_OUT_OF_RANGE, String.valueOf(getMessage()));
    }
}
