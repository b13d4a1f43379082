// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import org.jspecify.annotations.Nullable;

/**
 * A client's answer to {@link #command}.
 *
 * @param text empty if it could not tell
 */
public record StackTraces(String nonce, String text) {
    /** The telemetry command that asks a client what its threads do. */
    public static byte[] command(String nonce) {
        return Responses.of(Status.OK).message(6, new Encoder().text(1, nonce)).toBytes();
    }

    /**
     * The answer in a telemetry command; null if it is another one.
     *
     * @throws MalformedMessageException it cannot be read
     */
    public static @Nullable StackTraces read(byte[] command) {
        Fields outer = Fields.of(command);
        if (!outer.has(3)) {
            return null;
        }
        Fields fields = outer.message(3);
        return new StackTraces(fields.text(1), fields.text(2));
    }
}
