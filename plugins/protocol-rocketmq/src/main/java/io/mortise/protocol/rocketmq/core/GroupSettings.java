// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.JsonWriter;
import io.mortise.protocol.rocketmq.codec.MalformedException;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;

/**
 * The consumer group settings that mqadmin configures, with RocketMQ's names.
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

    private static final int EXPONENTIAL_STEPS = 32;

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

    /**
     * Returns the delay before each retry, or an empty list if the retry policy defines none.
     *
     * @throws MalformedException if the policy is invalid
     */
    public List<Long> retryMillis() {
        if (!retryPolicy.text("type", "").equals("EXPONENTIAL")) {
            return retryPolicy.object("customizedRetryPolicy").list("next").stream()
                    .map(wait -> new Fields(Collections.singletonMap("next", wait)).number("next"))
                    .toList();
        }
        Fields exponential = retryPolicy.object("exponentialRetryPolicy");
        long most = exponential.number("max", TimeUnit.HOURS.toMillis(2));
        long multiplier = exponential.number("multiplier", 2);
        double first = (double) exponential.number("initial", 5000);
        return DoubleStream.iterate(first, wait -> wait * multiplier)
                .limit(EXPONENTIAL_STEPS)
                .mapToObj(wait -> Math.min((long) wait, most))
                .toList();
    }

    /** Returns the settings in the JSON form that {@link #of} reads. */
    public Map<String, Object> json() {
        return JsonWriter.object(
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
