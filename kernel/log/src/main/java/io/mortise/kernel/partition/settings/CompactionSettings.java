// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.settings;

import io.mortise.spi.broker.Topic;

/**
 * The settings of a compacted topic.
 *
 * @param minDirtyRatio the fraction of uncompacted bytes above which a log is compacted
 * @param minLagMillis records younger than this are not compacted
 * @param maxLagMillis records older than this are compacted regardless of the dirty ratio
 * @param deleteRetentionMillis how long a tombstone is kept once it is the latest record of its key
 * @param timestampAfterMaxMillis how far in the future a valid timestamp may be
 * @param segmentMillis the age at which the active extent counts as closed
 */
public record CompactionSettings(
        double minDirtyRatio,
        long minLagMillis,
        long maxLagMillis,
        long deleteRetentionMillis,
        long timestampAfterMaxMillis,
        long segmentMillis) {
    static CompactionSettings of(Topic topic) {
        return new CompactionSettings(
                Double.parseDouble(topic.config("min.cleanable.dirty.ratio")),
                Long.parseLong(topic.config("min.compaction.lag.ms")),
                Long.parseLong(topic.config("max.compaction.lag.ms")),
                Long.parseLong(topic.config("delete.retention.ms")),
                Long.parseLong(topic.config("message.timestamp.after.max.ms")),
                Long.parseLong(topic.config("segment.ms")));
    }
}
