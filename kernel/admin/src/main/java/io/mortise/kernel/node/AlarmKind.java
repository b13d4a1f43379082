// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import java.util.Locale;

/** The kinds of alarms, in the order in which they are listed. */
public enum AlarmKind {
    DISK_FULL,
    WRITE_FAILED,
    DIRECTORY_OFFLINE,
    ENGINE_MISSING,
    DATA_DAMAGED,
    MEMORY_PRESSURE,
    PLUGIN_FAILED,
    KEYS_STALE,
    AUTHENTICATOR_UNAVAILABLE,
    OLD_TRANSACTION,
    SOURCE_INCOMPLETE,
    CONNECTOR_UNASSIGNED,
    NO_LEADER,
    MEMBER_DOWN,
    REPLICA_BEHIND,
    REPLICA_DAMAGED,
    SLOW_DISK,
    CLOCK_SKEW,
    REMOTE_UNAVAILABLE,
    REMOTE_FENCED,
    REMOTE_AHEAD,
    REMOTE_BEHIND,
    WRITE_FALLBACK,
    GROUP_UNAVAILABLE,
    GROUP_FULL;

    /** Returns the name in the API and in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
