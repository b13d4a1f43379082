// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.config.RemoteStorageConfig;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.spi.TopicId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import java.util.function.Function;

/**
 * The settings and services of a broker node's lanes.
 *
 * @param paths returns the write path that is in effect for a topic
 * @param maxBytes the unanswered bytes at which a lane is full
 */
record LaneContext(
        Clock clock,
        Scheduler scheduler,
        Function<TopicId, WritePath> paths,
        RemoteStorageConfig config,
        long maxBytes,
        Counters counters) {
    /** The bytes that have taken each path. */
    record Counters(
            Metrics.Counter members,
            Metrics.Counter store,
            Metrics.Counter journal,
            Metrics.Counter fallback) {
        static Counters in(Metrics metrics) {
            return new Counters(
                    of(metrics, "members"),
                    of(metrics, "store"),
                    of(metrics, "journal"),
                    of(metrics, "fallback"));
        }

        Metrics.Counter of(WritePath path) {
            return switch (path) {
                case MEMBERS -> members;
                case STORE -> store;
                case JOURNAL -> journal;
            };
        }

        private static Metrics.Counter of(Metrics metrics, String path) {
            return metrics.counter(
                    "mortise_append_bytes_total",
                    "Bytes of the batches that a broker node has sent in frames",
                    "path",
                    path);
        }
    }
}
