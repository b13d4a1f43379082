// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A kind of alarm. The constants are the kernel's; modules declare theirs in {@link
 * NodeService#alarmKinds}.
 *
 * @param order the position in lists of alarms
 * @param label the name in the API and in metrics
 * @param publicSummary replaces the message for callers who are no operators. It names no topic,
 *     directory or cause. Null if the message itself is public
 */
public record AlarmKind(int order, String label, @Nullable String publicSummary) {
    public static final AlarmKind DISK_FULL = new AlarmKind(10, "disk-full", "a disk is full");
    public static final AlarmKind WRITE_FAILED =
            new AlarmKind(20, "write-failed", "a write to a disk has failed");
    public static final AlarmKind DIRECTORY_OFFLINE =
            new AlarmKind(30, "directory-offline", "a log directory is out of service");
    public static final AlarmKind ENGINE_MISSING =
            new AlarmKind(40, "engine-missing", "a storage engine that topics need is not running");
    public static final AlarmKind DATA_DAMAGED =
            new AlarmKind(50, "data-damaged", "stored data is damaged");
    public static final AlarmKind MEMORY_PRESSURE = new AlarmKind(60, "memory-pressure", null);
    public static final AlarmKind PLUGIN_FAILED = new AlarmKind(70, "plugin-failed", null);
    public static final AlarmKind KEYS_STALE =
            new AlarmKind(80, "keys-stale", "an authentication plugin needs attention");
    public static final AlarmKind AUTHENTICATOR_UNAVAILABLE =
            new AlarmKind(90, "authenticator-unavailable", "an external login service is failing");
    public static final AlarmKind OLD_TRANSACTION =
            new AlarmKind(100, "old-transaction", "a transaction has been open for a long time");
    public static final AlarmKind NO_LEADER =
            new AlarmKind(130, "no-leader", "no node of the cluster is active");
    public static final AlarmKind MEMBER_DOWN =
            new AlarmKind(140, "member-down", "a node of the cluster is down");
    public static final AlarmKind REPLICA_BEHIND =
            new AlarmKind(150, "replica-behind", "a node of the cluster has not caught up");
    public static final AlarmKind REPLICA_DAMAGED =
            new AlarmKind(160, "replica-damaged", "a node of the cluster has damaged data");
    public static final AlarmKind SLOW_DISK =
            new AlarmKind(170, "slow-disk", "a node of the cluster has a slow disk");
    public static final AlarmKind CLOCK_SKEW =
            new AlarmKind(180, "clock-skew", "the clocks of the cluster's nodes differ");
    public static final AlarmKind STANDBY_BEHIND =
            new AlarmKind(185, "standby-behind", "a standby of the cluster is down or behind");

    static final List<AlarmKind> OF_KERNEL =
            List.of(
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
                    NO_LEADER,
                    MEMBER_DOWN,
                    REPLICA_BEHIND,
                    REPLICA_DAMAGED,
                    SLOW_DISK,
                    CLOCK_SKEW,
                    STANDBY_BEHIND);
}
