// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.broker.Topic;

import java.time.Instant;

/**
 * Detects results that retention will delete at once, because they carry the time of old events.
 */
final class OutputRetention {
    private OutputRetention() {}

    /** Returns a warning if a record with this timestamp has expired, or else an empty string. */
    static String warning(Topic topic, long timestampMillis, long nowMillis) {
        long retentionMillis = Long.parseLong(topic.config("retention.ms"));
        if (retentionMillis < 0
                || nowMillis - timestampMillis <= retentionMillis
                || !topic.config("cleanup.policy").contains("delete")
                || topic.config("message.timestamp.type").equals("LogAppendTime")) {
            return "";
        }
        return ("a result has the timestamp %s, which is older than retention.ms of topic %s, so"
                        + " it may be deleted at once. Raise retention.ms, and reset the"
                        + " connector's positions to compute deleted results again")
                .formatted(Instant.ofEpochMilli(timestampMillis), topic.name());
    }
}
