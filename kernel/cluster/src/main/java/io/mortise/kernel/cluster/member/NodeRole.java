// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import com.fasterxml.jackson.annotation.JsonValue;

import java.util.Locale;

/** The part that a node reports to play. */
public enum NodeRole {
    OPENING,
    COPYING,
    PASSIVE,
    ACTIVE;

    /** Returns the name on the wire and in the cluster's status. */
    @JsonValue
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isInGroup() {
        return this == PASSIVE || this == ACTIVE;
    }
}
