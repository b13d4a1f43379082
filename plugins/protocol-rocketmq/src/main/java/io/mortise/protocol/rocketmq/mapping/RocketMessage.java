// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import io.mortise.protocol.rocketmq.codec.Properties;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Map;

/**
 * A message as RocketMQ's clients know it, by remoting or gRPC.
 *
 * @param properties the system's and the user's; not copied, and the holder's to change
 * @param body uncompressed; not copied
 * @param flag the application's own number
 * @param bornMillis when the producer made it, since 1970
 * @param bornHost the producer; resolved
 * @param reconsumeTimes how often a consumer has sent it back
 * @param compressed one byte with RocketMQ's compression type, then the body as a remoting producer
 *     compressed it; null if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // handed through, never compared
public record RocketMessage(
        Map<String, String> properties,
        byte[] body,
        int flag,
        long bornMillis,
        InetSocketAddress bornHost,
        int reconsumeTimes,
        byte @Nullable [] compressed) {
    /** Creates a message that was not compressed. */
    public RocketMessage(
            Map<String, String> properties,
            byte[] body,
            int flag,
            long bornMillis,
            InetSocketAddress bornHost,
            int reconsumeTimes) {
        this(properties, body, flag, bornMillis, bornHost, reconsumeTimes, null);
    }

    /** Whether it was sent as a half message. */
    public boolean transactional() {
        return Boolean.parseBoolean(properties.get(Properties.TRANSACTIONAL));
    }

    /** The same, sent back so many times; the two share their properties. */
    public RocketMessage reconsumed(int times) {
        return new RocketMessage(properties, body, flag, bornMillis, bornHost, times, compressed);
    }
}
