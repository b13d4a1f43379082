// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.connector.SinkTask.RejectedRecord;

/**
 * Thrown by {@link SinkTask#put} for a record that the external system will never accept, if {@code
 * errors.tolerance} is {@code none}. The records before it in the list are durable, and neither it
 * nor any later record has been written. The connector stops at this record, and resumes there when
 * it is restarted.
 */
public final class RejectedRecordException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient RejectedRecord rejected;

    public RejectedRecordException(RejectedRecord rejected) {
        super(rejected.why());
        this.rejected = rejected;
    }

    public RejectedRecord rejected() {
        return rejected;
    }
}
