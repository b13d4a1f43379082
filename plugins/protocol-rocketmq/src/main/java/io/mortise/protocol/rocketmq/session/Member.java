// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.ListedClient;
import io.mortise.protocol.rocketmq.core.Subscription;

import java.util.HashMap;
import java.util.Map;

/**
 * A member of a producer or consumer group, as of its last heartbeat.
 *
 * @param seenMillis the time of that heartbeat, in milliseconds since the epoch
 * @param data RocketMQ's ConsumerData as received; empty for a producer
 * @param subscriptions the subscriptions by topic; empty for a producer
 */
public record Member(
        RemotingConnection connection,
        Caller caller,
        String clientId,
        String language,
        int version,
        long seenMillis,
        Fields data,
        Map<String, Subscription> subscriptions)
        implements ListedClient {
    public Member {
        subscriptions = Map.copyOf(subscriptions);
    }

    @Override
    public String address() {
        return connection.address();
    }

    @Override
    public Map<String, Map<String, ?>> subscriptionTable() {
        Map<String, Map<String, ?>> table = new HashMap<>();
        subscriptions.forEach((topic, it) -> table.put(topic, it.data().values()));
        return table;
    }
}
