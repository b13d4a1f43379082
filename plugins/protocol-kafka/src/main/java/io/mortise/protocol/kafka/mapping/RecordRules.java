// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.mapping;

import io.mortise.spi.broker.Topic;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * What a topic asks of each record.
 *
 * @param keyed whether it must have a key, as in compacted topics
 * @param earliestMillis least timestamp
 * @param latestMillis greatest timestamp
 * @param delays notes the headers of delays that are found on the way
 */
public record RecordRules(
        boolean keyed, long earliestMillis, long latestMillis, DelayHeaders delays) {
    private static final long NO_TIMESTAMP = -1;

    /** For one batch. */
    RecordRules(boolean keyed, long earliestMillis, long latestMillis) {
        this(keyed, earliestMillis, latestMillis, new DelayHeaders());
    }

    /** The rules of a topic, at that time. */
    public static RecordRules of(Topic topic, long nowMillis) {
        boolean keyed = topic.config("cleanup.policy").contains("compact");
        if (topic.config("message.timestamp.type").equals("LogAppendTime")) {
            return new RecordRules(keyed, Long.MIN_VALUE, Long.MAX_VALUE);
        }
        long before = Long.parseLong(topic.config("message.timestamp.before.max.ms"));
        long after = Long.parseLong(topic.config("message.timestamp.after.max.ms"));
        long latest = after > Long.MAX_VALUE - nowMillis ? Long.MAX_VALUE : nowMillis + after;
        return new RecordRules(keyed, nowMillis - before, latest);
    }

    /** Null if a record may have the timestamp. */
    ProducedBatch.@Nullable Fault timestampFault(int index, long timestampMillis) {
        if (timestampMillis == NO_TIMESTAMP
                || (timestampMillis >= earliestMillis && timestampMillis <= latestMillis)) {
            return null;
        }
        return new ProducedBatch.Fault(
                Errors.INVALID_TIMESTAMP,
                "timestamp "
                        + timestampMillis
                        + " of record "
                        + index
                        + " is not between "
                        + earliestMillis
                        + " and "
                        + latestMillis
                        + ", as message.timestamp.before.max.ms and message.timestamp.after.max.ms"
                        + " of the topic ask");
    }
}
