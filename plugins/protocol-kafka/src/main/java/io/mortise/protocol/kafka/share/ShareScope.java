// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Tracing;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What one share request is served with.
 *
 * @param settings of its group, as they are now
 * @param topics finds a topic that the client may know of; null for any other id
 * @param mayRead whether the client may read a topic
 */
public record ShareScope(
        ShareQueues queues,
        ShareSettings settings,
        Function<Uuid, @Nullable Topic> topics,
        Predicate<Topic> mayRead,
        Tracing tracing) {}
