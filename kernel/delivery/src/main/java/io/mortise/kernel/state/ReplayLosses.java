// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the states that a replay of one shard could not restore reliably: states with a missing
 * change, and states that were last written before a damaged range. Not thread-safe.
 */
final class ReplayLosses {
    private static final int NAMED = 10;

    private final TreeSet<String> ranges = new TreeSet<>();
    private final Set<String> doubtful = new HashSet<>();
    private final Set<String> lost = new HashSet<>();
    private @Nullable Refusal unreadable;

    /** Records a damaged range. Any of the {@code known} states may have changed within it. */
    void range(long from, long to, Collection<String> known) {
        ranges.add("offsets " + from + " to " + (to - 1) + " are damaged; ");
        doubtful.addAll(known);
    }

    /**
     * Records that a state is intact, because a snapshot or the next consecutive change was
     * applied.
     */
    void sound(String key) {
        if (!lost.isEmpty()) {
            lost.remove(key);
        }
        if (!doubtful.isEmpty()) {
            doubtful.remove(key);
        }
    }

    /** Records that a change was found whose predecessor is missing. */
    void missing(String key) {
        lost.add(key);
        doubtful.remove(key);
    }

    /** Records that the log contains a record in an unsupported format. */
    void foreign(String log, int firstByte) {
        if (unreadable == null) {
            String found =
                    firstByte < StateRecords.FORMAT
                            ? "1"
                            : "unknown (format byte " + firstByte + ")";
            unreadable =
                    new Refusal(
                            Reason.STORAGE_FAILED,
                            log
                                    + " holds records of format "
                                    + found
                                    + ", but this version of Mortise understands "
                                    + StateRecords.VERSION
                                    + ": start with a new data directory, or run the version that"
                                    + " wrote it");
        }
    }

    /** Returns the reason why the shard cannot be read at all, or null. */
    @Nullable Refusal unreadable() {
        return unreadable;
    }

    boolean hasDamage() {
        return !ranges.isEmpty();
    }

    boolean any() {
        return !ranges.isEmpty() || !lost.isEmpty();
    }

    /** Returns the number of states that exist but may lack changes from the damaged ranges. */
    int doubtful() {
        return doubtful.size();
    }

    /** Returns the keys of the states that were dropped because a change is missing. */
    Collection<String> lost() {
        return lost;
    }

    /** Returns a description of the losses for the broker's log. */
    String describe() {
        return String.join("", ranges)
                + lost.size()
                + " states are incomplete and were dropped"
                + named(lost)
                + ", "
                + doubtful.size()
                + " were restored from before the damage and may lack later changes"
                + named(doubtful);
    }

    private static String named(Set<String> keys) {
        if (keys.isEmpty()) {
            return "";
        }
        List<String> some = new TreeSet<>(keys).stream().limit(NAMED).toList();
        return " (" + String.join(", ", some) + (keys.size() > NAMED ? ", ..." : "") + ")";
    }
}
