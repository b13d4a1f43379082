// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import org.jspecify.annotations.Nullable;

/** Thrown when bytes are not a valid Protocol Buffers message of the expected type. */
public final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedMessageException(@Nullable String fault) {
        super("the request cannot be read: " + fault, null, false, false);
    }
}
