// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import org.jspecify.annotations.Nullable;

/**
 * A client's response to {@link #command}.
 *
 * @param text the stack traces, or an empty string if the client could not provide them
 */
public record StackTraces(String nonce, String text) {
    /** Encodes the telemetry command that requests a client's thread stack traces. */
    public static byte[] command(String nonce) {
        return Responses.of(Status.OK).message(6, new Encoder().text(1, nonce)).toBytes();
    }

    /**
     * Returns the stack traces in a telemetry command, or null if the command is of another type.
     *
     * @throws MalformedMessageException if the command is invalid
     */
    public static @Nullable StackTraces read(byte[] command) {
        ProtobufFields outer = ProtobufFields.of(command);
        if (!outer.has(3)) {
            return null;
        }
        ProtobufFields fields = outer.message(3);
        return new StackTraces(fields.text(1), fields.text(2));
    }
}
