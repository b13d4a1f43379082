// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.broker.Topic;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the retention of a processor's new output, and detects records that retention will delete
 * at once, because they carry an old timestamp.
 */
final class OutputRetention {
    private OutputRetention() {}

    /** Returns the configs that keep a result for as long as any of the inputs keeps a record. */
    static Map<String, String> covering(List<Topic> inputs) {
        Map<String, String> configs = new HashMap<>();
        for (String limit : List.of("retention.ms", "retention.bytes")) {
            inputs.stream()
                    .map(
                            it ->
                                    it.config("cleanup.policy").contains("delete")
                                            ? Long.parseLong(it.config(limit))
                                            : -1)
                    .max(Long::compareUnsigned) // -1 means no limit
                    .ifPresent(it -> configs.put(limit, Long.toString(it)));
        }
        return configs;
    }

    /** Returns a warning if a processor's result has expired, or else an empty string. */
    static String ofResult(Topic topic, long timestampMillis, long nowMillis) {
        return warning("a result", "compute deleted results", topic, timestampMillis, nowMillis);
    }

    /** Returns a warning if a source's record has expired, or else an empty string. */
    static String ofCopy(Topic topic, long timestampMillis, long nowMillis) {
        return warning("a record", "copy deleted records", topic, timestampMillis, nowMillis);
    }

    private static String warning(
            String subject, String remedy, Topic topic, long timestampMillis, long nowMillis) {
        long retentionMillis = Long.parseLong(topic.config("retention.ms"));
        if (retentionMillis < 0
                || nowMillis - timestampMillis <= retentionMillis
                || !topic.config("cleanup.policy").contains("delete")
                || topic.config("message.timestamp.type").equals("LogAppendTime")) {
            return "";
        }
        return ("%s has the timestamp %s, which is older than retention.ms of topic %s, so it may"
                        + " be deleted at once. Raise retention.ms, and reset the connector's"
                        + " positions to %s again")
                .formatted(subject, Instant.ofEpochMilli(timestampMillis), topic.name(), remedy);
    }
}
