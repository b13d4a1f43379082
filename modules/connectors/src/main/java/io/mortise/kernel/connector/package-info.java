// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs connectors. Their definitions are stored in the metadata, and plugins implement their tasks.
 * This package reads the log for the tasks, retries failures with backoff and writes dead letters.
 *
 * <p>Imports {@code connector.convert}, {@code connector.settings}, {@code connector.state}, {@code
 * connector.transform}, {@code delivery}, {@code delivery.append}, {@code delivery.message}, {@code
 * delivery.publish}, {@code delivery.read}, {@code metadata}, {@code metrics}, {@code partition},
 * {@code partition.settings}, {@code position}, {@code record}, {@code routing}, {@code runtime}
 * and {@code topic}.
 *
 * <ul>
 *   <li>A sink that stores its positions in the external system writes each record exactly once,
 *       even if the broker or the database crashes ({@code ConnectorKillTest}, {@code
 *       SinkKitTest}).
 *   <li>If the external system stores no positions, a node crash at any moment loses no record
 *       ({@code KilledSinkTest}).
 *   <li>A source that reports positions writes each record to its topic exactly once and in order,
 *       even across crashes ({@code KilledSourceTest}).
 *   <li>A connector whose plugin is stopped waits and later resumes from its positions ({@code
 *       WaitingConnectorTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.connector;

import org.jspecify.annotations.NullMarked;
