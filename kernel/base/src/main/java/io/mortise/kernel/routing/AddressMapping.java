// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.routing;

import java.util.Set;

/**
 * The default mapping between addresses and records. The first level is the topic, and the rest,
 * including its slashes, is the key. If the first level is not a valid topic name, the record goes
 * to the tenant's catch-all topic with the whole address as its key.
 */
public final class AddressMapping {
    /** How an address is routed, based only on its first level. */
    public enum Kind {
        /** The first level names a topic, which may have to be created. */
        TOPIC,
        /** The message is stored in the catch-all topic. */
        CATCH_ALL,
        /** The first level names an internal topic, so publishing is refused. */
        INTERNAL,
        /**
         * The first level is {@linkplain #isReserved reserved}. Messages go to live subscribers and
         * are not stored.
         */
        LIVE_ONLY
    }

    private static final byte SEPARATOR = '/';

    private static final Set<String> RESERVED =
            Set.of("$SYS", "$share", "$delayed", "$exclusive", "$queue", "$replay");

    private AddressMapping() {}

    /**
     * Returns true if the first level belongs to the broker, so that no log holds its messages.
     * Other addresses that start with {@code $} are stored in the catch-all topic.
     */
    public static boolean isReserved(String firstLevel) {
        return firstLevel.startsWith("$") && RESERVED.contains(firstLevel);
    }

    /** Returns the index of the first separator at or after {@code from}, or {@code end}. */
    public static int levelEnd(byte[] address, int from, int end) {
        int i = from;
        while (i < end && address[i] != SEPARATOR) {
            i++;
        }
        return i;
    }

    /**
     * Classifies an address by its first level. The caller must check whether the topic exists,
     * collides with another, or may be created.
     */
    public static Kind kind(String firstLevel) {
        if (isReserved(firstLevel)) {
            return Kind.LIVE_ONLY;
        }
        if (firstLevel.equals(TopicNames.CATCH_ALL) || !TopicNames.legal(firstLevel)) {
            return Kind.CATCH_ALL;
        }
        return TopicNames.internal(firstLevel) ? Kind.INTERNAL : Kind.TOPIC;
    }
}
