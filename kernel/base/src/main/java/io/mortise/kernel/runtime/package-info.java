// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The real clock, scheduler, random number generator and file system. All other code has them
 * injected, so that a test can run a whole broker deterministically on one thread from a seed.
 *
 * <p>Imports no other package of the kernel.
 *
 * <ul>
 *   <li>No other package creates a clock, a thread, a random number or a file ({@code
 *       ArchitectureTest}).
 *   <li>A file layer is confined to its directory, and a failed write reports the file, the size
 *       and the free space ({@code DiskFileLayerTest}).
 *   <li>A secret file is readable only by its owner from its creation ({@code SecretFileTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.runtime;

import org.jspecify.annotations.NullMarked;
