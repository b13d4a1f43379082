// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Records;

/**
 * What a consumer wants of one topic.
 *
 * @param version grows when the consumer subscribes anew
 * @param data RocketMQ's SubscriptionData as it came, for tools
 */
public record Subscription(
        String type, String expression, long version, Filter filter, Fields data) {
    /** Reads RocketMQ's SubscriptionData; a {@link RefusedException} says what is wrong with it. */
    public static Subscription of(Fields data, Records records) {
        if (data.flag("classFilterMode", false)) {
            throw new RefusedException(
                    Reason.UNSUPPORTED, "Mortise runs no filter classes: use tags or SQL92");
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
