// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import io.mortise.protocol.rocketmq.codec.Properties;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Map;

/**
 * A RocketMQ message, for both remoting and gRPC.
 *
 * @param properties the system and user properties; not copied, and the owner may modify them
 * @param body the uncompressed body; not copied
 * @param flag an application-defined value
 * @param bornMillis when the producer created the message, in milliseconds since the epoch
 * @param bornHost the producer's resolved address
 * @param reconsumeTimes how often a consumer has sent the message back
 * @param compressed one byte with RocketMQ's compression type, then the body as a remoting producer
 *     compressed it; null if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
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

    /** Returns true if the message was sent as a half message. */
    public boolean transactional() {
        return Boolean.parseBoolean(properties.get(Properties.TRANSACTIONAL));
    }

    /** Returns a copy with the given reconsume count. The copy shares this message's properties. */
    public RocketMessage reconsumed(int times) {
        return new RocketMessage(properties, body, flag, bornMillis, bornHost, times, compressed);
    }
}
