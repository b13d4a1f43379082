// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import io.mortise.kernel.partition.settings.GenerationalTopic;
import io.mortise.spi.broker.Topic;

import java.util.Locale;
import java.util.stream.Stream;

/** The values of the topic config {@code retention.mode}. */
public enum RetentionMode {
    /** Only the limits of time and size delete records. */
    LIMITS,
    /** Records that no queue needs are deleted, until the topic has another reader. */
    AUTO,
    /** Records that no queue needs are deleted, even if the topic has other readers. */
    ACKNOWLEDGED;

    /** The name of the config. */
    public static final String CONFIG = "retention.mode";

    /** Returns the value of the config. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the mode that a topic is configured with. */
    public static RetentionMode configured(Topic topic) {
        String text = topic.configs().get(CONFIG);
        return text == null ? LIMITS : valueOf(text.toUpperCase(Locale.ROOT));
    }

    /** Returns the mode that applies to a topic, given its other configs. */
    public static RetentionMode inForce(Topic topic) {
        RetentionMode mode = configured(topic);
        if (mode == LIMITS
                || topic.internal()
                || !topic.config("cleanup.policy").equals("delete")) {
            return LIMITS;
        }
        return mode == AUTO && hasChosenRetention(topic) ? LIMITS : mode;
    }

    private static boolean hasChosenRetention(Topic topic) {
        return topic instanceof GenerationalTopic it
                && Stream.of("retention.ms", "retention.bytes", "retention.records")
                        .anyMatch(it::chosen);
    }
}
