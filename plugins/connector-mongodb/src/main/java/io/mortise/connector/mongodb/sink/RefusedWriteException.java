// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.sink;

/** Thrown when the server rejects one document. Other writes of the batch may be rolled back. */
final class RefusedWriteException extends Exception {
    private static final long serialVersionUID = 1L;

    /** The index of the rejected write in its batch. */
    final int index;

    final boolean duplicate;

    RefusedWriteException(int index, boolean duplicate, String why) {
        super(why);
        this.index = index;
        this.duplicate = duplicate;
    }
}
