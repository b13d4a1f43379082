// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One node's view of a standby, as the admin API shows it.
 *
 * @param role {@code standby}, {@code opening}, {@code copying} or {@code unreachable}
 * @param version the version of Mortise, or null if it is unknown
 * @param completeMillis the time before which it has all that was acknowledged, or null if unknown
 * @param lagSeconds the age of that time, or null if unknown
 * @param inSync true if it is reachable, can be promoted, and lags by less than ten seconds
 * @param promotable null if that is unknown, because it is unreachable
 * @param obstacle why it cannot be promoted, or null
 * @param gaps describe the records that it would lack even without any lag
 * @param switching true while a planned switch to it is in progress
 */
public record StandbyStatus(
        int id,
        String address,
        String role,
        @Nullable String version,
        @Nullable Long completeMillis,
        @Nullable Double lagSeconds,
        boolean inSync,
        @Nullable Boolean promotable,
        @Nullable String obstacle,
        List<String> gaps,
        boolean switching) {
    /** The role of a standby that follows the log. */
    public static final String ROLE = "standby";

    public StandbyStatus {
        gaps = List.copyOf(gaps);
    }
}
