// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.InputGap;

/** Thrown by {@link GapPolicy} if a task must stop at a gap. */
final class InputGapException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final RefusedException refusal;

    InputGapException(InputGap gap) {
        super(gap.refusal().refusal().message(), null, false, false);
        this.refusal = gap.refusal();
    }

    /** Returns the refusal with which the task fails. */
    RefusedException refusal() {
        return refusal;
    }
}
