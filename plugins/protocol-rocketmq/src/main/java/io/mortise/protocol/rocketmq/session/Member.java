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
 * A client in a producer or consumer group, as its last heartbeat has it.
 *
 * @param seenMillis of that heartbeat, since 1970
 * @param data RocketMQ's ConsumerData as it came; empty for a producer
 * @param subscriptions by topic; a producer has none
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
