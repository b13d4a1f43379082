// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs connectors: their definitions are metadata, their tasks a plugin's. This package reads the
 * log for them, pauses between attempts and keeps dead letters.
 *
 * <p>Imports {@code connector.convert}, {@code connector.settings}, {@code connector.transform},
 * {@code delivery}, {@code metadata}, {@code metrics}, {@code partition}, {@code position}, {@code
 * record}, {@code routing}.
 *
 * <ul>
 *   <li>A record is in the other system once, though broker and database die ({@code
 *       ConnectorKillTest}, {@code SinkKitTest}).
 *   <li>Where the other system keeps no positions, nothing is lost though the node dies at any
 *       moment ({@code KilledSinkTest}).
 *   <li>A record of a source that tells positions is in its topic once and in order, likewise
 *       ({@code KilledSourceTest}).
 *   <li>A connector whose plugin is stopped waits, and goes on where it was ({@code
 *       WaitingConnectorTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.connector;

import org.jspecify.annotations.NullMarked;
