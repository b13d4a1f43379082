// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

/**
 * Thrown by {@link LinkRemote#write} if the source refuses some of the records, and a retry alone
 * would not help. The transaction is aborted, and the connection remains usable.
 *
 * @since 1.1
 */
public final class RefusedWriteException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean wholeTopic;

    public RefusedWriteException(String message, boolean wholeTopic, Throwable cause) {
        super(message, cause);
        this.wholeTopic = wholeTopic;
    }

    /** Returns true if the cause is not a record's content, but for example a missing right. */
    public boolean isForWholeTopic() {
        return wholeTopic;
    }
}
