// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.routing;

/** Kafka's rules for topic names, and the names that the broker reserves. */
public final class TopicNames {
    /** Each tenant's topic for addresses whose first level cannot be used as a topic name. */
    public static final String CATCH_ALL = "mqtt";

    /**
     * The topic to which queues copy messages that retention would otherwise delete from the
     * original log. See the {@code queue} package.
     */
    public static final String STRAGGLERS = "__mortise_stragglers";

    /** The internal topic that stores the state of queues. */
    public static final String QUEUES = "__mortise_queues";

    /** The internal topic that stores persistent sessions. */
    public static final String SESSIONS = "__mortise_sessions";

    /** Each tenant's topic of client events. It is not internal, but only the broker writes it. */
    public static final String CLIENT_EVENTS = "mortise-client-events";

    /** The maximum length of a name in characters. */
    public static final int MAX_LENGTH = 249;

    private TopicNames() {}

    /** Returns true if a topic name or an address belongs to {@link #CLIENT_EVENTS}. */
    public static boolean isClientEvents(String address) {
        return address.startsWith(CLIENT_EVENTS)
                && (address.length() == CLIENT_EVENTS.length()
                        || address.charAt(CLIENT_EVENTS.length()) == '/');
    }

    /** Returns true if, in the named topic, a record's key is its whole address. */
    public static boolean keyIsAddress(String name) {
        return name.equals(CATCH_ALL) || name.equals(STRAGGLERS);
    }

    /**
     * Returns true if Kafka accepts the name: 1 to 249 characters of {@code [a-zA-Z0-9._-]}, and
     * neither "." nor "..".
     */
    public static boolean legal(CharSequence name) {
        int length = name.length();
        if (length == 0 || length > MAX_LENGTH) {
            return false;
        }
        boolean onlyDots = length <= 2;
        for (int i = 0; i < length; i++) {
            char c = name.charAt(i);
            if (!legal(c)) {
                return false;
            }
            onlyDots &= c == '.';
        }
        return !onlyDots;
    }

    /** As {@link #legal(CharSequence)} for bytes. */
    public static boolean legal(byte[] bytes, int from, int length) {
        if (length == 0 || length > MAX_LENGTH) {
            return false;
        }
        boolean onlyDots = length <= 2;
        for (int i = from; i < from + length; i++) {
            if (!legal((char) (bytes[i] & 0xFF))) {
                return false;
            }
            onlyDots &= bytes[i] == '.';
        }
        return !onlyDots;
    }

    private static boolean legal(char c) {
        return c >= 'a' && c <= 'z'
                || c >= 'A' && c <= 'Z'
                || c >= '0' && c <= '9'
                || c == '.'
                || c == '_'
                || c == '-';
    }

    /**
     * Returns a key that must be unique among topic names. Kafka's metrics do not distinguish
     * {@code .} from {@code _}, so names that differ only in these characters collide.
     */
    public static String collisionKey(String name) {
        return name.replace('.', '_');
    }

    /** Returns true for an internal topic, which filters never match and clients cannot write. */
    public static boolean internal(String name) {
        return name.startsWith("__mortise")
                || name.equals("__consumer_offsets")
                || name.equals("__transaction_state")
                || name.equals("__share_group_state");
    }
}
