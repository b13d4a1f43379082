// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.group;

/**
 * The state of one member's own files of the group's log.
 *
 * @param bytes their size, at most a few seconds ago
 * @param forcingNanos how long the current force has taken, or 0 if none is in progress
 * @param truncated true if the member may have lost entries that it had confirmed, and has not
 *     caught up with a leader since
 */
public record LocalLogStatus(long bytes, long forcingNanos, boolean truncated) {
    /** The status of a node that is not in the group. */
    public static final LocalLogStatus UNKNOWN = new LocalLogStatus(0, 0, false);
}
