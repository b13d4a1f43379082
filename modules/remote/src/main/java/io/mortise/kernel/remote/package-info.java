// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Decides and commits what the object store holds: uploads, retention, compaction, claims, sweeps
 * and rebuilds. The design is described in docs/internals/tiered-storage.md.
 *
 * <p>Imports {@code compaction}, {@code delivery.message}, {@code metadata}, {@code partition},
 * {@code partition.core}, {@code partition.settings}, {@code record}, {@code runtime}, {@code
 * tier}, {@code topic}.
 *
 * <ul>
 *   <li>A local record is deleted only after a committed root has it, and no object that a root
 *       needs is deleted ({@code ClusterSimulationTest}).
 *   <li>A fenced broker deletes nothing ({@code RemoteRestoreTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.remote;

import org.jspecify.annotations.NullMarked;
