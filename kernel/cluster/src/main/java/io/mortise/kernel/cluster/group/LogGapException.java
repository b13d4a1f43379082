// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.group;

import java.io.IOException;

/** A member's log does not continue its checkpoint, so it must copy a newer one. */
public final class LogGapException extends IOException {
    private static final long serialVersionUID = 1L;

    public LogGapException(String message) {
        super(message);
    }
}
