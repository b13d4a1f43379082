// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;

/**
 * A message delivered to a poll.
 *
 * @param message the message, which the receiver owns and may modify
 * @param storeMillis the record's timestamp, in milliseconds since the epoch
 * @param returns the number of earlier deliveries to the group
 */
public record Popped(RocketMessage message, long storeMillis, int returns, Receipt receipt) {
    /** The property that holds a dead letter's original topic. */
    public static final String DEAD_TOPIC = Properties.DEAD_TOPIC;

    /** The property that holds a dead letter's original message id. */
    public static final String DEAD_MESSAGE_ID = "DLQ_ORIGIN_MESSAGE_ID";
}
