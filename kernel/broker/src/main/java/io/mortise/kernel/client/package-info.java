// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The supervision of clients: bans and the detection of flapping clients.
 *
 * <p>Imports {@code config}, {@code metadata}.
 *
 * <ul>
 *   <li>A ban applies from the moment at which it is committed, also after a restart, until it
 *       expires or is removed ({@code BansTest}).
 *   <li>Bans of flapping clients never replace or crowd out those of operators ({@code
 *       BanListTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.client;

import org.jspecify.annotations.NullMarked;
