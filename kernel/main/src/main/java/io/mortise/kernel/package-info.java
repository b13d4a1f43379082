// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The broker process: arguments, signals, logging and exit codes. Also has the commands that need
 * the kernel's code but no running broker, such as restoring a backup.
 *
 * <p>Imports {@code backup}, {@code broker}, {@code config}, {@code plugin}, {@code runtime}.
 *
 * <ul>
 *   <li>Ctrl-C loses no acknowledged message ({@code StartAndStopTest}).
 *   <li>Checking a configuration creates no files ({@code MainTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel;

import org.jspecify.annotations.NullMarked;
