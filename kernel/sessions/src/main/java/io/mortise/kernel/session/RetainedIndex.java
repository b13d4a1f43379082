// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.routing.TopicSelection;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;

/**
 * An index of retained messages, sorted by tenant and address levels so that a search can stop and
 * continue later without holding any resources. Synchronized by its owner.
 */
final class RetainedIndex {
    private static final int MAX_PAGE_SIZE = 256;

    /** The maximum number of entries examined per page, which bounds the time even if few match. */
    private static final int MAX_STEPS = 1024;

    /** Appended to a key, sorts after all keys with further levels. No address contains it. */
    private static final char AFTER_SUBTREE = '\0';

    private final TreeMap<String, RetainedMessage> entries = new TreeMap<>(RetainedIndex::compare);

    /**
     * One page of the messages that match a filter.
     *
     * @param next the key at which the search continues; null if there are no more messages
     * @param sequence the highest {@link RetainedMessage#sequence} at the time of the search
     * @param term identifies the node that has searched, whose sequence began at 0. It is 0 for
     *     this node
     */
    record Page(List<RetainedMessage> messages, @Nullable String next, long sequence, long term) {
        Page(List<RetainedMessage> messages, @Nullable String next, long sequence) {
            this(messages, next, sequence, 0);
        }
    }

    /** Orders by levels: a separator sorts before all other characters. */
    private static int compare(String a, String b) {
        int common = Math.min(a.length(), b.length());
        for (int i = 0; i < common; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) {
                return x == '/' ? -1 : y == '/' ? 1 : x - y;
            }
        }
        return a.length() - b.length();
    }

    /**
     * Adds an entry, unless its address has a newer one.
     *
     * @return the existing entry if it is for the same message, otherwise {@code next}
     */
    RetainedMessage put(RetainedMessage next) {
        RetainedMessage known = entries.putIfAbsent(next.key, next);
        if (known == null) {
            return next;
        }
        if (known.sameAs(next)) {
            return known;
        }
        next.key = known.key;
        if (!next.olderThan(known)) {
            entries.put(next.key, next);
        }
        return next;
    }

    @Nullable RetainedMessage get(String key) {
        return entries.get(key);
    }

    void remove(String key) {
        entries.remove(key);
    }

    /** Returns the key at which a search continues after an address. */
    static String after(TenantId tenant, String address) {
        return StateLog.key(tenant, address) + '/';
    }

    /**
     * Returns one page of the messages that match a filter.
     *
     * @param from {@link Page#next} of the previous page; null for the first page
     */
    Page match(TenantId tenant, AddressFilter filter, @Nullable String from, long sequence) {
        String[] levels = StateLog.key(tenant, filter.text()).split("/", -1);
        // A leading wildcard matches no address that starts with $ (MQTT 5.0, 4.7.2).
        boolean wildcard = TopicSelection.isWildcard(TopicSelection.firstLevel(filter));
        return match(levels, wildcard ? StateLog.key(tenant, "$") : null, from, sequence);
    }

    /**
     * Returns one page of all messages of a tenant, including those whose address starts with $.
     */
    Page all(TenantId tenant, @Nullable String from, long sequence) {
        return match(StateLog.key(tenant, "#").split("/", -1), null, from, sequence);
    }

    /**
     * Returns one page of the messages that match the levels.
     *
     * @param hidden a prefix that ends with $, whose keys are skipped; may be null
     */
    private Page match(
            String[] levels, @Nullable String hidden, @Nullable String from, long sequence) {
        List<RetainedMessage> found = new ArrayList<>();
        var candidates = new Cursor();
        RetainedMessage candidate = candidates.seek(from == null ? literalPrefix(levels) : from);
        for (int steps = 0; candidate != null; steps++) {
            String next =
                    hidden != null && candidate.key.startsWith(hidden)
                            ? hidden.substring(0, hidden.length() - 1) + (char) ('$' + 1)
                            : nextPossibleMatch(levels, candidate.key);
            if (next == null) {
                break;
            } else if (steps == MAX_STEPS || found.size() == MAX_PAGE_SIZE) {
                return new Page(found, next, sequence);
            } else if (!next.equals(candidate.key)) {
                candidate = candidates.skipTo(next);
            } else {
                if (!candidate.cleared()) {
                    found.add(candidate);
                }
                candidate = candidates.next();
            }
        }
        return new Page(found, null, sequence);
    }

    /** Moves forward through the entries. Each method returns the next one, or null at the end. */
    private final class Cursor {
        /** A device has few addresses, and passing them costs less than a search of the tree. */
        private static final int MAX_PASSED = 4;

        private Iterator<RetainedMessage> rest = Collections.emptyIterator();

        @Nullable RetainedMessage next() {
            return rest.hasNext() ? rest.next() : null;
        }

        @Nullable RetainedMessage seek(String key) {
            rest = entries.tailMap(key, true).values().iterator();
            return next();
        }

        /** Like {@link #seek}, for a key after that of the last entry. */
        @Nullable RetainedMessage skipTo(String key) {
            for (int i = 0; i < MAX_PASSED; i++) {
                RetainedMessage entry = next();
                if (entry == null || compare(entry.key, key) >= 0) {
                    return entry;
                }
            }
            return seek(key);
        }
    }

    private static String literalPrefix(String[] levels) {
        int literals = 0;
        while (literals < levels.length && !TopicSelection.isWildcard(levels[literals])) {
            literals++;
        }
        return String.join("/", Arrays.asList(levels).subList(0, literals));
    }

    /**
     * Returns {@code key} if it matches, else a later key before which nothing matches, or null if
     * no later key does.
     */
    private static @Nullable String nextPossibleMatch(String[] levels, String key) {
        int start = 0;
        int lastWildcardEnd = -1;
        for (String level : levels) {
            if (level.equals("#")) {
                return key;
            }
            if (start > key.length()) {
                return key + '/';
            }
            int slash = key.indexOf('/', start);
            int end = slash < 0 ? key.length() : slash;
            if (level.equals("+")) {
                lastWildcardEnd = end;
            } else if (end - start != level.length() || !key.startsWith(level, start)) {
                return key.substring(start, end).compareTo(level) < 0
                        ? key.substring(0, start) + level
                        : afterSubtree(key, lastWildcardEnd);
            }
            start = end + 1;
        }
        return start > key.length() ? key : afterSubtree(key, lastWildcardEnd);
    }

    private static @Nullable String afterSubtree(String key, int levelEnd) {
        return levelEnd < 0 ? null : key.substring(0, levelEnd) + AFTER_SUBTREE;
    }
}
