// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.codec;

/**
 * Thrown when a client sends an invalid Kafka request. It only closes the connection and logs one
 * line, so it has no stack trace.
 */
public final class MalformedRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception. The message should state the invalid value and the limit. */
    public MalformedRequestException(String message) {
        super(message, null, false, false);
    }
}
