// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import org.jspecify.annotations.Nullable;

/** Bytes are no message of Protocol Buffers, or not the one that is expected. */
public final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedMessageException(@Nullable String fault) {
        super("the request cannot be read: " + fault, null, false, false);
    }
}
