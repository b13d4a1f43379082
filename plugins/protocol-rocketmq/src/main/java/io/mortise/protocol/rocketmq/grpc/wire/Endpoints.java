// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import com.google.protobuf.ByteString;

/** The broker's endpoints, encoded exactly as the client sent them. */
public record Endpoints(ByteString encoded) {
    /** Returns true if the endpoints contain no address. */
    public boolean isEmpty() {
        return !ProtobufFields.of(encoded.toByteArray()).has(2);
    }
}
