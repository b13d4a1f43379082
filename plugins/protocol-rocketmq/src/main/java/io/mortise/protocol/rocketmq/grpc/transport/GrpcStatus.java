// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.transport;

/** How a call ends for gRPC itself; a service's own verdict travels inside its messages. */
public enum GrpcStatus {
    OK(0),
    INVALID_ARGUMENT(3),
    PERMISSION_DENIED(7),
    RESOURCE_EXHAUSTED(8),
    UNIMPLEMENTED(12),
    INTERNAL(13),
    UNAVAILABLE(14),
    UNAUTHENTICATED(16);

    private final String code;

    GrpcStatus(int code) {
        this.code = Integer.toString(code);
    }

    /** As the trailer {@code grpc-status} has it. */
    String code() {
        return code;
    }
}
