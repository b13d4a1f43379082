// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * Relates the subjects of the schema registry to the rules for topics.
 *
 * @since 1.5
 */
public final class SchemaSubjects {
    /** The topic config that names a subject. */
    public static final String CONFIG = "value.schema.subject";

    private SchemaSubjects() {}

    /** Returns the topic whose rules apply: T for T-key and T-value, and otherwise the subject. */
    public static String topicOf(String subject) {
        int dash = subject.lastIndexOf('-');
        return dash > 0 && (subject.endsWith("-value") || subject.endsWith("-key"))
                ? subject.substring(0, dash)
                : subject;
    }

    /**
     * Returns the further topic that a user must be allowed to describe in order to change a
     * topic's configs, or null. Refusals and decoded values reveal the schemas of a topic's
     * subject.
     *
     * @param before the topic's own configs, which are empty for a new topic
     */
    public static @Nullable String revealedBy(
            String topic,
            Map<String, String> before,
            Map<String, ? extends @Nullable String> changes) {
        String given = changes.get(CONFIG);
        String subject = given == null ? "" : given.trim();
        return subject.isEmpty()
                        || subject.equals(before.get(CONFIG))
                        || topicOf(subject).equals(topic)
                ? null
                : topicOf(subject);
    }
}
