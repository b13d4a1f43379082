// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Records;

/**
 * A consumer's subscription to one topic.
 *
 * @param version increases each time the consumer resubscribes
 * @param data RocketMQ's SubscriptionData as received, for administration tools
 */
public record Subscription(
        String type, String expression, long version, Filter filter, Fields data) {
    /**
     * Parses RocketMQ's SubscriptionData. Throws a {@link RefusedException} if the filter is
     * invalid or unsupported.
     */
    public static Subscription of(Fields data, Records records) {
        if (data.flag("classFilterMode", false)) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "Mortise does not support filter classes: use tags or SQL92");
        }
        String type = data.text("expressionType", "TAG");
        String expression = data.text("subString", "*");
        return new Subscription(
                type,
                expression,
                data.number("subVersion", 0),
                Filter.of(type, expression, records),
                data);
    }
}
