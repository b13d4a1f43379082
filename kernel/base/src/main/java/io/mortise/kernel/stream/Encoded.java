// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** A body that can be sent repeatedly, and no longer refers to the state that it was made from. */
public record Encoded(Op op, ByteBuf bytes) implements Request {
    /** The response without fields. */
    public static final Encoded EMPTY = new Encoded(Op.RESPONSE, Unpooled.EMPTY_BUFFER);

    public static Encoded request(Request request) {
        return new Encoded(request.op(), request.encode());
    }

    public static Encoded response(Body response) {
        return new Encoded(Op.RESPONSE, response.encode());
    }

    @Override
    public void write(ByteBuf out) {
        Wire.putRest(out, bytes);
    }

    @Override
    public ByteBuf encode() {
        return bytes;
    }
}
