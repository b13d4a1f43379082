// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Small, authoritative state that survives restarts. An internal topic with one partition for each
 * shard stores the events, and the resulting states are kept in memory. The entry point is {@link
 * io.mortise.kernel.state.StateLog}.
 *
 * <p>Imports {@code delivery}, {@code delivery.append}, {@code delivery.message}, {@code
 * delivery.read}, {@code record}, {@code routing}.
 *
 * <ul>
 *   <li>Memory and log agree, because the same code applies an event during replay and after an
 *       append ({@code SessionModelTest}, {@code QueueStateTest}).
 *   <li>A state that was offloaded to the index is restored unchanged, even after a crash ({@code
 *       IndexedSessionModelTest}, {@code SleepingSessionsTest}).
 *   <li>Damage affects only the states whose records are damaged, and the affected states are
 *       reported ({@code ReplayLossesTest}, {@code DamagedStateTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.state;

import org.jspecify.annotations.NullMarked;
