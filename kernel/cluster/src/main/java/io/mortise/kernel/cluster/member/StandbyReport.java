// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * What a standby reports about its own data.
 *
 * @param copying true from the beginning of a copy until that is complete
 * @param obstacle why it cannot be promoted, or null if it can
 * @param gaps describe the records that it would lack even without any lag
 * @param completeMillis the time before which it has all that was acknowledged, or 0 if unknown
 */
public record StandbyReport(
        boolean copying, @Nullable String obstacle, List<String> gaps, long completeMillis) {
    public StandbyReport {
        gaps = List.copyOf(gaps);
    }
}
