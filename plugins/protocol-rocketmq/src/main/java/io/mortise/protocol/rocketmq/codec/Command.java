// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.codec;

import org.jspecify.annotations.Nullable;

/**
 * A received remoting request or response.
 *
 * @param code the request code, or the result code of a response
 * @param language the client's language, such as {@code JAVA}
 * @param version the index of the client's release in RocketMQ's list of releases
 * @param opaque the request id, which the response repeats
 * @param binary whether the header used RocketMQ's binary serialisation instead of JSON
 * @param body the body, or an empty array if there is none; not copied
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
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
    /** The bit of {@link #flag} that marks a response. */
    public static final int RESPONSE = 1;

    /** The bit of {@link #flag} that marks a request that expects no response. */
    public static final int ONE_WAY = 2;

    public boolean response() {
        return (flag & RESPONSE) != 0;
    }

    public boolean oneWay() {
        return (flag & ONE_WAY) != 0;
    }
}
