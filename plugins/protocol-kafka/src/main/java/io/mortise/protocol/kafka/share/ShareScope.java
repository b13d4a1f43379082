// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Tracing;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The context for handling one share request.
 *
 * @param settings the current settings of the group
 * @param topics returns the topic with an id if it is visible to the client, otherwise null
 * @param mayRead tests whether the client may read a topic
 * @param mayReadGroup tests whether the client may read the group
 */
public record ShareScope(
        ShareQueues queues,
        ShareSettings settings,
        Function<Uuid, @Nullable Topic> topics,
        Predicate<Topic> mayRead,
        BooleanSupplier mayReadGroup,
        Tracing tracing) {}
