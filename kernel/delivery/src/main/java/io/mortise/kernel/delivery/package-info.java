// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * From publishers into the log and from the log to subscribers. One {@link
 * io.mortise.kernel.delivery.DeliveryLoop} per event loop and tenant owns everything here, so
 * nothing needs a lock. It reaches topics and partitions through the SPI only.
 *
 * <p>Imports {@code postings}, {@code record}, {@code routing}, {@code runtime}, {@code selector}.
 *
 * <ul>
 *   <li>A slow subscriber costs no memory and misses nothing of QoS 1 ({@code BackpressureTest}).
 *   <li>What retention took or is damaged holds up no reader ({@code DamagedLogTest}, {@code
 *       CatchUpTest}).
 *   <li>Nobody is shown an open or aborted transaction, and nobody misses a committed one ({@code
 *       SegmentTransactionTest}).
 *   <li>An open transaction holds back no session and no queue ({@code CommitOrderTest}).
 *   <li>Creating a topic holds up its own publisher only; what may not be read is not delivered
 *       ({@code PublishingTest}).
 *   <li>A subscription gets all that is published after it, and nothing older ({@code
 *       AbsentLeaderTest}, {@code SessionModelTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.delivery;

import org.jspecify.annotations.NullMarked;
