// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.codec.Fields;

import java.util.Map;

/** A member of a producer or consumer group as tools see it, of remoting or gRPC. Any thread. */
public interface ListedClient {
    String clientId();

    /** Host and port that it connects from. */
    String address();

    /** A name of remoting's LanguageCode. */
    String language();

    /** The number that remoting has for a release. */
    int version();

    /** When it was last heard of, since 1970. */
    long seenMillis();

    /** RocketMQ's ConsumerData; empty for a producer. */
    Fields data();

    /** RocketMQ's SubscriptionData by topic; empty for a producer. */
    Map<String, Map<String, ?>> subscriptionTable();

    default boolean broadcasting() {
        return data().text("messageModel", "").equalsIgnoreCase("BROADCASTING");
    }
}
