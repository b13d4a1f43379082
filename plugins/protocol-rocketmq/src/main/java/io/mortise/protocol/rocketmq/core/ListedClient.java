// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.codec.Fields;

import java.util.Map;

/**
 * A remoting or gRPC member of a producer or consumer group, as administration tools list it.
 * Thread-safe.
 */
public interface ListedClient {
    String clientId();

    /** Returns the client's remote host and port. */
    String address();

    /** Returns the client's language as a name of remoting's LanguageCode. */
    String language();

    /** Returns the client's release as a remoting version number. */
    int version();

    /** Returns when the client was last seen, in milliseconds since the epoch. */
    long seenMillis();

    /** RocketMQ's ConsumerData; empty for a producer. */
    Fields data();

    /** RocketMQ's SubscriptionData by topic; empty for a producer. */
    Map<String, Map<String, ?>> subscriptionTable();

    default boolean broadcasting() {
        return data().text("messageModel", "").equalsIgnoreCase("BROADCASTING");
    }
}
