// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.rules;

import org.jspecify.annotations.Nullable;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Searches a topic with a regular expression, and gives up after a number of reads that is
 * proportional to the topic's length, so that backtracking cannot block an event loop.
 */
final class BoundedSearch implements CharSequence {
    private static final int MAX_READS_PER_CHARACTER = 256;

    /** Long topics get less, because a Topic Alias repeats one with a packet of a few bytes. */
    private static final int MAX_READS = 250_000;

    private final String topic;
    private int remainingReads;

    private BoundedSearch(String topic) {
        this.topic = topic;
        this.remainingReads = Math.min(MAX_READS_PER_CHARACTER * topic.length(), MAX_READS);
    }

    /** Returns the first match in the topic, or null if there is none. */
    static @Nullable MatchResult find(String rule, Pattern pattern, String topic)
            throws RuleException {
        Matcher matcher = pattern.matcher(new BoundedSearch(topic));
        try {
            return matcher.find() ? matcher : null;
        } catch (LimitReached | StackOverflowError _) { // A repeated group recurses.
            throw new RuleException(rule, "the expression needs too many steps for this topic");
        }
    }

    @Override
    public char charAt(int index) {
        if (--remainingReads < 0) {
            throw new LimitReached();
        }
        return topic.charAt(index);
    }

    @Override
    public int length() {
        return topic.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return topic.subSequence(start, end);
    }

    @Override
    public String toString() {
        return topic;
    }

    private static final class LimitReached extends RuntimeException {
        private static final long serialVersionUID = 1;

        LimitReached() {
            super(null, null, false, false);
        }
    }
}
