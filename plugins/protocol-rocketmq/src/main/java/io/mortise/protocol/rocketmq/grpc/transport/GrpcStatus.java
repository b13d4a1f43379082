// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.transport;

/**
 * The gRPC-level status of a call. The service reports its own status inside the response messages.
 */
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

    /** Returns the value of the {@code grpc-status} trailer. */
    String code() {
        return code;
    }
}
