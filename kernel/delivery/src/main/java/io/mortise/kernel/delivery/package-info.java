// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Moves messages from publishers into the logs and from the logs to subscribers. One {@link
 * io.mortise.kernel.delivery.feed.DeliveryLoop} for each event loop and tenant owns the delivery
 * state, so that state needs no locks. Topics and partitions are accessed only through the SPI.
 *
 * <p>Imports {@code delivery.append}, {@code delivery.message}, {@code delivery.read}, {@code
 * postings}, {@code routing}.
 *
 * <ul>
 *   <li>A slow subscriber uses no additional memory and misses no QoS 1 message ({@code
 *       BackpressureTest}).
 *   <li>Records that retention deleted or that are damaged block no reader ({@code DamagedLogTest},
 *       {@code CatchUpTest}).
 *   <li>No reader receives an open or aborted transaction, and no reader misses a committed one
 *       ({@code SegmentTransactionTest}).
 *   <li>An open transaction blocks no session and no queue ({@code CommitOrderTest}).
 *   <li>Creating a topic blocks only its own publisher, and messages are delivered only to
 *       authorized subscribers ({@code PublishingTest}).
 *   <li>A subscription receives all messages published after it was created, and no older ones
 *       ({@code AbsentLeaderTest}, {@code SessionModelTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.delivery;

import org.jspecify.annotations.NullMarked;
