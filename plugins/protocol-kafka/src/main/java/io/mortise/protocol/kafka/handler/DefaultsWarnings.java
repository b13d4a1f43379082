// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.spi.broker.Topic;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Warns when a new topic's defaults make it behave differently for consumers than in Apache Kafka.
 * Each instance logs the warning for the first such topic only. Thread-safe.
 */
final class DefaultsWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(DefaultsWarnings.class);

    private final AtomicBoolean warnedOfPartitions = new AtomicBoolean();

    void topicCreated(Topic topic, boolean defaultPartitionCount) {
        if (defaultPartitionCount
                && topic.partitionCount() > 1
                && !warnedOfPartitions.getAndSet(true)) {
            LOG.warn(
                    "Topic '{}' was created with the default of {} partitions; Apache Kafka's"
                        + " default is 1. If an application needs all records of such a topic in"
                        + " order, set topics.defaults.partitions to 1",
                    topic.name(),
                    topic.partitionCount());
        }
    }
}
