// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.mapping;

import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

/**
 * The bulk action for one record.
 *
 * @param lines the lines of the bulk request, each with its line feed; empty if there is nothing to
 *     write
 * @param rejectionReason the reason why the record is rejected, or null if it can be written
 */
@SuppressWarnings("ArrayRecordComponent") // handed through, never compared
public record Action(SinkRecord source, byte[] lines, @Nullable String rejectionReason) {
    /** Returns an action that rejects the same record for the given reason. */
    public Action refused(String why) {
        return new Action(source, new byte[0], why);
    }
}
