// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.mapping.RocketMessage;

/**
 * A message that a poll got.
 *
 * @param message the receiver's to keep and change
 * @param storeMillis its record's timestamp, since 1970
 * @param returns how often the group had it before
 */
public record Popped(RocketMessage message, long storeMillis, int returns, Receipt receipt) {
    /** The property of a dead letter that names the topic it came from. */
    public static final String DEAD_TOPIC = "DLQ_ORIGIN_TOPIC";

    /** The property of a dead letter that has its id there. */
    public static final String DEAD_MESSAGE_ID = "DLQ_ORIGIN_MESSAGE_ID";
}
