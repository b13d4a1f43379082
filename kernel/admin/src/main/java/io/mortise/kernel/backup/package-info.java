// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Backs up the metadata and logs of a running node to one file, and restores them to a data
 * directory. {@link io.mortise.kernel.backup.BackupFormat} defines the file, {@link
 * io.mortise.kernel.backup.BackupRun} writes it, {@link io.mortise.kernel.backup.BackupScan} reads
 * and validates it, and {@link io.mortise.kernel.backup.LogRestoration} writes its logs to engines.
 *
 * <p>Imports {@code directory}, {@code metadata}, {@code partition}, {@code partition.engine},
 * {@code record}, {@code routing}, {@code runtime}, {@code tier}, {@code topic}.
 *
 * <ul>
 *   <li>A backup contains every record acknowledged before it began, and has no dangling references
 *       ({@code BackupRunTest}, {@code BackupTest}).
 *   <li>Nothing is restored from a damaged backup ({@code BackupTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.backup;

import org.jspecify.annotations.NullMarked;
