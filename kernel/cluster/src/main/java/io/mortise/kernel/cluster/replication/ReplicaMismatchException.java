// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.spi.LogId;

import org.jspecify.annotations.Nullable;

/** Thrown if a committed entry does not continue this node's metadata or one of its logs. */
final class ReplicaMismatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable LogId log;

    ReplicaMismatchException(@Nullable LogId log, String message) {
        super(message);
        this.log = log;
    }

    /** Returns the log, or null if the metadata does not match. */
    @Nullable LogId log() {
        return log;
    }
}
