// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Maps between RocketMQ and Mortise topic names. RocketMQ allows {@code %} and {@code |} but no
 * dot, and Mortise the reverse, so {@code %} is stored as a dot and {@code |} as {@code .-.}. Each
 * topic has one RocketMQ name; any other name that would map to the same topic is refused.
 * Immutable.
 */
public final class Names {
    public static final String RETRY = "%RETRY%";
    public static final String DEAD_LETTERS = "%DLQ%";

    private static final String STORED_RETRY = "rocketmq.retry.";
    private static final String STORED_DEAD_LETTERS = "rocketmq.dlq.";
    private static final int MAX_TOPIC_CHARACTERS = 127;

    /**
     * The maximum length of a group name, which keeps the name of its retry topic within the
     * kernel's limit.
     */
    private static final int MAX_GROUP_CHARACTERS = 230;

    private final Map<String, String> topicsByAlias = new HashMap<>();
    private final Map<String, String> aliasesByTopic = new HashMap<>();

    /**
     * Creates the mapping.
     *
     * @param aliases a list in the form {@code alias=topic, alias=topic}
     * @throws RefusedException if an entry is invalid; the message names the entry
     */
    public Names(String aliases) {
        for (String entry : aliases.split(",", -1)) {
            String[] sides = entry.split("=", -1);
            if (sides.length == 2) {
                addAlias(sides[0].strip(), sides[1].strip());
            } else if (!entry.isBlank()) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "topicAliases: '" + entry.strip() + "' is not alias=topic");
            }
        }
    }

    private void addAlias(String alias, String topic) {
        if (!legal(alias, MAX_TOPIC_CHARACTERS) || groupOf(alias) != null || topic.isEmpty()) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "topicAliases: '"
                            + alias
                            + "' is not a valid RocketMQ alias for topic '"
                            + topic
                            + "'");
        }
        if (topicsByAlias.put(alias, topic) != null || aliasesByTopic.put(topic, alias) != null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "topicAliases: '" + alias + "' or '" + topic + "' is listed more than once");
        }
    }

    /**
     * Returns the Mortise topic name for a RocketMQ name.
     *
     * @throws RefusedException INVALID_TOPIC_NAME if the name is invalid or collides with another
     */
    public String stored(String name) {
        String aliased = topicsByAlias.get(name);
        if (aliased != null) {
            return aliased;
        }
        String group = groupOf(name);
        if (group != null) {
            return (name.startsWith(RETRY) ? STORED_RETRY : STORED_DEAD_LETTERS)
                    + storedGroup(group);
        }
        if (!legal(name, MAX_TOPIC_CHARACTERS)) {
            throw illegal(Reason.INVALID_TOPIC_NAME, "topic", name, MAX_TOPIC_CHARACTERS);
        }
        String stored = escape(name);
        if (!name.equals(rocketMqName(stored))) {
            throw new RefusedException(
                    Reason.INVALID_TOPIC_NAME,
                    "topic '%s' collides with '%s': both would be stored as '%s'"
                            .formatted(name, rocketMqName(stored), stored));
        }
        return stored;
    }

    /**
     * Returns the RocketMQ name of a Mortise topic, or null if that name would be too long or is
     * taken by an alias or reserved.
     */
    public @Nullable String rocketMqName(String topic) {
        String alias = aliasesByTopic.get(topic);
        if (alias != null) {
            return alias;
        } else if (topic.startsWith(STORED_RETRY)) {
            return RETRY + unescape(topic.substring(STORED_RETRY.length()));
        } else if (topic.startsWith(STORED_DEAD_LETTERS)) {
            return DEAD_LETTERS + unescape(topic.substring(STORED_DEAD_LETTERS.length()));
        }
        String name = unescape(topic);
        return name.length() > MAX_TOPIC_CHARACTERS
                        || topicsByAlias.containsKey(name)
                        || groupOf(name) != null
                ? null
                : name;
    }

    /**
     * Returns the group that owns a retry or dead-letter topic, or null for any other topic name.
     */
    public static @Nullable String groupOf(String name) {
        if (name.startsWith(RETRY)) {
            return name.substring(RETRY.length());
        }
        return name.startsWith(DEAD_LETTERS) ? name.substring(DEAD_LETTERS.length()) : null;
    }

    /** Returns true if a Mortise topic is the retry or dead-letter topic of a group. */
    public static boolean isOfGroup(String topic) {
        return topic.startsWith(STORED_RETRY) || topic.startsWith(STORED_DEAD_LETTERS);
    }

    /**
     * Validates a group name.
     *
     * @return {@code group}
     * @throws RefusedException INVALID_REQUEST if the name is invalid
     */
    public static String checkGroup(String group) {
        if (!legal(group, MAX_GROUP_CHARACTERS) || group.contains("%-%") || group.contains("%-|")) {
            throw illegal(Reason.INVALID_REQUEST, "group", group, MAX_GROUP_CHARACTERS);
        }
        return group;
    }

    private static String storedGroup(String group) {
        return escape(checkGroup(group));
    }

    private static String escape(String name) {
        return name.replace('%', '.').replace("|", ".-.");
    }

    private static String unescape(String stored) {
        return stored.replace(".-.", "|").replace('.', '%');
    }

    private static boolean legal(String name, int most) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c > '|' || !(Character.isLetterOrDigit(c) || "_-%|".indexOf(c) >= 0)) {
                return false;
            }
        }
        return !name.isEmpty() && name.length() <= most;
    }

    private static RefusedException illegal(Reason reason, String kind, String name, int most) {
        String shown = name.length() > most ? name.substring(0, most) + "..." : name;
        return new RefusedException(
                reason,
                "%s '%s' must consist of 1 to %d characters of [%%|a-zA-Z0-9_-]; write %% for a dot"
                        .formatted(kind, shown, most));
    }
}
