// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.mapping.MessageMapping;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Withholds the retries and dead letters whose original topic the caller is denied to read, in
 * whole or in part. A group's topics need only the right to the group, but a denial still wins. Not
 * thread-safe.
 */
public final class OriginCheck {
    private static final List<String> ORIGINS =
            List.of(Properties.RETRY_TOPIC, Properties.DEAD_TOPIC);

    private final Caller caller;
    private final Names names;
    private final boolean holdsCopies;
    private long version = -1;
    private @Nullable Predicate<String> denied;

    /** Creates the check for the messages that a caller reads from a topic. */
    public OriginCheck(Caller caller, Names names, Topic topic) {
        this.caller = caller;
        this.names = names;
        this.holdsCopies = Names.isOfGroup(topic.name());
    }

    /** Returns why the caller must not get a borrowed message, or null if it may. */
    public @Nullable Refusal refusal(StoredMessage message) {
        Predicate<String> current = holdsCopies ? denied() : null;
        if (current == null) {
            return null;
        }
        Map<String, String> properties = MessageMapping.properties(message);
        for (String property : ORIGINS) {
            String origin = properties.get(property);
            if (origin != null
                    && (current.test(stored(origin))
                            || caller.deniedKeys(Operation.READ, stored(origin)) != null)) {
                return new Refusal(
                        Reason.NOT_AUTHORIZED,
                        "the message at offset %d is from topic '%s', which user '%s' is denied to read"
                                .formatted(message.offset(), origin, caller.principal().name()));
            }
        }
        return null;
    }

    private String stored(String origin) {
        try {
            return names.stored(origin);
        } catch (RefusedException _) {
            return origin; // a topic without a RocketMQ name is recorded by its stored name
        }
    }

    private @Nullable Predicate<String> denied() {
        long now = caller.security().version();
        if (now != version) {
            version = now;
            denied =
                    caller.security()
                            .denials(
                                    caller.principal(),
                                    caller.host(),
                                    Operation.READ,
                                    ResourceType.TOPIC,
                                    _ -> true);
        }
        return denied;
    }
}
