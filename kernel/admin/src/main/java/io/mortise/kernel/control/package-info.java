// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The control socket, through which the owner of the data directory administers the broker without
 * a plugin, a port or a token.
 *
 * <p>Imports {@code admin}, {@code plugin}, {@code runtime}.
 *
 * <ul>
 *   <li>Only the owner of the data directory can connect to it ({@code CommandLineTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.control;

import org.jspecify.annotations.NullMarked;
