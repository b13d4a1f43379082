// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

/**
 * A planned switch from the members to a standby. No member serves clients after its next election.
 *
 * @param from the node that was active, and becomes a standby of the other site
 * @param to the standby
 * @param lastIndex an entry after all that were acknowledged, or -1 while the switch can still be
 *     abandoned
 */
public record SiteSwitch(int from, int to, long lastIndex) {
    /** Returns true if the members will never serve again, so that the standby must take over. */
    public boolean sealed() {
        return lastIndex >= 0;
    }
}
