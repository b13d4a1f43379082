// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import com.google.protobuf.ByteString;

/** Where a client reaches the broker, as the client wrote it. */
public record Endpoints(ByteString encoded) {
    /** Whether it names no address. */
    public boolean isEmpty() {
        return !Fields.of(encoded.toByteArray()).has(2);
    }
}
