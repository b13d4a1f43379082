// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

/**
 * Makes the compiler add a bridge method to {@link BackupSummary}, so that applications compiled
 * against 0.4.0 find {@code about()} with the return type that it had then.
 */
@SuppressWarnings("deprecation")
interface LegacySummary {
    BackupAbout about();
}
