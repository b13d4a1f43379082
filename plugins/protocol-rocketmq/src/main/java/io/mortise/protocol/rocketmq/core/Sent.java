// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

/**
 * The result of a durable send.
 *
 * @param offset the offset of the first message in its queue, or the held message id if {@code
 *     held} is true
 * @param held true for a delayed message or a half message; the transaction id of a half message is
 *     {@code offset}
 * @param recallHandle the recall handle of a timer message that is not yet due; otherwise null
 */
public record Sent(
        Topic topic, int partition, long offset, boolean held, @Nullable String recallHandle) {}
