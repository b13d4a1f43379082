// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import java.util.Objects;

/**
 * Thrown by {@link SinkTask#put} when only the first records of a batch were written. The broker
 * stores the positions after those records and retries the rest. It is intended for sinks whose
 * positions the broker stores.
 */
public final class PartialWriteException extends RetriableException {
    private static final long serialVersionUID = 1L;

    private final transient SinkRecord firstUnwritten;

    /**
     * Creates the exception.
     *
     * @param firstUnwritten a record of the batch; all records before it are durable or were passed
     *     to {@link SinkTask.Rejections}
     * @param cause why that record was not written
     */
    public PartialWriteException(SinkRecord firstUnwritten, Throwable cause) {
        super(Objects.requireNonNullElse(cause.getMessage(), cause.toString()), cause);
        this.firstUnwritten = firstUnwritten;
    }

    /** Returns the record at which the next attempt starts. */
    public SinkRecord firstUnwritten() {
        return firstUnwritten;
    }
}
