// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import java.util.Locale;

/** A member's stage in joining or leaving the group. */
public enum Membership {
    /** The node is new, and copies before it votes. */
    JOINING,
    /** Like {@link #JOINING}, for a node whose earlier data directory was a voter. */
    REPLACING,
    VOTER,
    /** An operator has requested the removal. */
    LEAVING,
    /** The node follows the log at another site, and never votes. */
    STANDBY;

    public boolean isJoining() {
        return this == JOINING || this == REPLACING;
    }

    /** Returns the name in the cluster's status. */
    public String text() {
        return (isJoining() ? JOINING : this).name().toLowerCase(Locale.ROOT);
    }
}
