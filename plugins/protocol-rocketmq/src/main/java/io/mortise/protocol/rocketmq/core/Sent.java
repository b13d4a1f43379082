// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

/**
 * What became of a send that is durable.
 *
 * @param offset of the first message in its queue; for one that is held, its id there
 * @param held whether it is kept aside: a half message, whose transaction id is {@code offset}, or
 *     a delayed one
 * @param recallHandle of a timer message that is not due yet; otherwise null
 */
public record Sent(
        Topic topic, int partition, long offset, boolean held, @Nullable String recallHandle) {}
