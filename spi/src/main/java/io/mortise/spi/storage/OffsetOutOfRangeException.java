// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import java.io.IOException;

/** Signals a read at an offset outside the log. */
public final class OffsetOutOfRangeException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception with a message that names the log, the requested offset and the
     * available range.
     */
    public OffsetOutOfRangeException(String message) {
        super(message);
    }
}
