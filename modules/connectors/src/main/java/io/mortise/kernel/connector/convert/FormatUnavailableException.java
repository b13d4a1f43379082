// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import io.mortise.spi.connector.RetriableException;

/** Signals that a format cannot decode a record now, through no fault of the record. */
public final class FormatUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final RetriableException retriable;

    FormatUnavailableException(RetriableException cause) {
        super(cause.getMessage(), cause);
        this.retriable = cause;
    }

    public RetriableException retriable() {
        return retriable;
    }
}
