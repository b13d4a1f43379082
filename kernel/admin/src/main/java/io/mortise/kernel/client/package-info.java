// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The supervision of clients: bans, the detection of flapping clients, events and packet traces.
 *
 * <p>Imports {@code config}, {@code delivery}, {@code delivery.append}, {@code listener}, {@code
 * metadata}, {@code routing}, {@code runtime}, {@code stream}.
 *
 * <ul>
 *   <li>A ban applies from the moment at which it is committed, also after a restart, until it
 *       expires or is removed ({@code BansTest}).
 *   <li>Bans of flapping clients never replace or crowd out those of operators ({@code
 *       BanListTest}).
 *   <li>An event is stored in order or counted as dropped, and never makes a client wait ({@code
 *       ClientEventsTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.client;

import org.jspecify.annotations.NullMarked;
