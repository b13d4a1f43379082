// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.mapping;

import io.mortise.spi.broker.Topic;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/**
 * A topic's validation rules for each record.
 *
 * @param keyed whether a record must have a key, as in compacted topics
 * @param earliestMillis the minimum timestamp
 * @param latestMillis the maximum timestamp
 * @param deniedKeys tests for the keys that the producer must not write, or null if there are none
 * @param delays tracks the delay headers found during validation
 */
public record RecordRules(
        boolean keyed,
        long earliestMillis,
        long latestMillis,
        @Nullable Predicate<byte[]> deniedKeys,
        DelayHeaders delays) {
    private static final long NO_TIMESTAMP = -1;

    /** Creates rules for validating one batch. */
    RecordRules(boolean keyed, long earliestMillis, long latestMillis) {
        this(keyed, earliestMillis, latestMillis, null, new DelayHeaders());
    }

    /** Returns the rules for one producer of a topic at the given time. */
    public static RecordRules of(
            Topic topic, long nowMillis, @Nullable Predicate<byte[]> deniedKeys) {
        boolean keyed = topic.config("cleanup.policy").contains("compact");
        if (topic.config("message.timestamp.type").equals("LogAppendTime")) {
            return new RecordRules(
                    keyed, Long.MIN_VALUE, Long.MAX_VALUE, deniedKeys, new DelayHeaders());
        }
        long before = Long.parseLong(topic.config("message.timestamp.before.max.ms"));
        long after = Long.parseLong(topic.config("message.timestamp.after.max.ms"));
        long latest = after > Long.MAX_VALUE - nowMillis ? Long.MAX_VALUE : nowMillis + after;
        return new RecordRules(keyed, nowMillis - before, latest, deniedKeys, new DelayHeaders());
    }

    /** Returns the error for a key that the producer must not write, or null. */
    ProducedBatch.@Nullable Fault keyFault(int index, byte[] key) {
        return deniedKeys == null || !deniedKeys.test(key)
                ? null
                : new ProducedBatch.Fault(
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        "a rule denies writing to the address of the key of record " + index);
    }

    /** Returns the error for a timestamp that is out of range, or null if it is valid. */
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
                        + ", the range that the topic's message.timestamp.before.max.ms and "
                        + "message.timestamp.after.max.ms allow");
    }
}
