// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/**
 * The response to a {@link FrameKind#RELAY} request.
 *
 * @param why the reason for a refusal, or empty
 */
record RelayResponse(Outcome outcome, String why) {
    /** The ordinal is sent, so the order must not change. */
    enum Outcome {
        ACCEPTED,
        RETRY,
        REFUSED
    }

    @SuppressWarnings("EnumOrdinal")
    byte[] encode() {
        return ByteBufUtil.getBytes(
                Unpooled.buffer().writeByte(outcome.ordinal()).writeBytes(why.getBytes(UTF_8)));
    }

    @SuppressWarnings("EnumOrdinal")
    static RelayResponse decode(byte[] bytes) throws PeerException {
        if (bytes.length == 0 || bytes[0] < 0 || bytes[0] >= Outcome.values().length) {
            throw PeerException.incompatible("it sent an unknown response to a relay request");
        }
        return new RelayResponse(
                Outcome.values()[bytes[0]], new String(bytes, 1, bytes.length - 1, UTF_8));
    }
}
