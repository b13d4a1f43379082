// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.Json;

import java.util.Map;

/**
 * What mqadmin sets on a consumer group, by RocketMQ's names.
 *
 * @param retryPolicy RocketMQ's {@code groupRetryPolicy}; empty if none was given
 */
public record GroupSettings(
        boolean consumeEnable,
        boolean consumeBroadcastEnable,
        boolean consumeMessageOrderly,
        boolean notifyConsumerIdsChangedEnable,
        int retryMaxTimes,
        Fields retryPolicy) {
    public static final GroupSettings DEFAULT = of(Fields.NONE);

    /** Reads RocketMQ's SubscriptionGroupConfig. */
    public static GroupSettings of(Fields config) {
        return new GroupSettings(
                config.flag("consumeEnable", true),
                config.flag("consumeBroadcastEnable", true),
                config.flag("consumeMessageOrderly", false),
                config.flag("notifyConsumerIdsChangedEnable", true),
                config.integer("retryMaxTimes", 16),
                config.object("groupRetryPolicy"));
    }

    /** What {@link #of} reads. */
    public Map<String, Object> json() {
        return Json.object(
                "consumeEnable",
                consumeEnable,
                "consumeBroadcastEnable",
                consumeBroadcastEnable,
                "consumeMessageOrderly",
                consumeMessageOrderly,
                "notifyConsumerIdsChangedEnable",
                notifyConsumerIdsChangedEnable,
                "retryMaxTimes",
                retryMaxTimes,
                "groupRetryPolicy",
                retryPolicy.values());
    }
}
