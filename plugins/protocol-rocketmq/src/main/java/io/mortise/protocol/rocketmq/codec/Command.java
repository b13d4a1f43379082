// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.codec;

import org.jspecify.annotations.Nullable;

/**
 * A request or response that was received.
 *
 * @param code of the request, or of the response's outcome
 * @param language of the client, as {@code JAVA}
 * @param version the place of the client's release in RocketMQ's list of releases
 * @param opaque repeated by the response
 * @param binary whether the header was in RocketMQ's own serialisation, not in JSON
 * @param body empty if there is none; not copied
 */
@SuppressWarnings("ArrayRecordComponent") // handed through, never compared
public record Command(
        int code,
        String language,
        int version,
        int opaque,
        int flag,
        @Nullable String remark,
        Fields fields,
        byte[] body,
        boolean binary) {
    /** Bit of {@link #flag}. */
    public static final int RESPONSE = 1;

    /** Bit of {@link #flag}: no response is wanted. */
    public static final int ONE_WAY = 2;

    public boolean response() {
        return (flag & RESPONSE) != 0;
    }

    public boolean oneWay() {
        return (flag & ONE_WAY) != 0;
    }
}
