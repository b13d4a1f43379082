// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.util.stream.Collectors.joining;

import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The branches of one partition's log, for {@link io.mortise.spi.connector.TaskContext#logBranch}.
 * Immutable.
 *
 * <p>After a restore, the broker cannot know what it has exported, and even leader epochs repeat.
 * So every change of the epoch begins a branch with a random id, at the end of the last epoch under
 * which the sink has run. No record that the log now has from there on was exported before.
 */
final class LogBranches {
    static final LogBranches NONE = new LogBranches(new TreeMap<>());
    private static final int MAX_BRANCHES = 128;

    /** The id of each branch by its first offset. */
    private final NavigableMap<Long, String> ids;

    private LogBranches(NavigableMap<Long, String> ids) {
        this.ids = ids;
    }

    /** Parses the result of {@link #text}. */
    static LogBranches parse(String text) {
        NavigableMap<Long, String> ids = new TreeMap<>();
        if (!text.isEmpty()) {
            for (String branch : text.split(",", -1)) {
                String[] fields = branch.split("=", -1);
                ids.put(Long.parseLong(fields[0]), fields[1]);
            }
        }
        return new LogBranches(ids);
    }

    String text() {
        return ids.entrySet().stream()
                .map(it -> it.getKey() + "=" + it.getValue())
                .collect(joining(","));
    }

    /** Returns a copy in which a new branch has all records from an offset on. */
    LogBranches branchAt(long offset, long id) {
        NavigableMap<Long, String> next = new TreeMap<>(ids.headMap(offset, false));
        next.put(offset, HexFormat.of().toHexDigits(id));
        if (next.size() > MAX_BRANCHES) {
            // Only the newer id is safe for both: lost records may have had the older one.
            long oldest = next.pollFirstEntry().getKey();
            next.put(oldest, next.pollFirstEntry().getValue());
        }
        return new LogBranches(next);
    }

    String idAt(long offset) {
        Map.Entry<Long, String> branch = ids.floorEntry(offset);
        return branch == null ? "" : branch.getValue();
    }
}
