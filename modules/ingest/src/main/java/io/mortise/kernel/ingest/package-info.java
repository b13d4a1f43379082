// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Appends the batches of broker nodes in frames, with their records in packs where a topic asks for
 * that.
 *
 * <p>Imports {@code admin}, {@code cluster}, {@code cluster.peer}, {@code config}, {@code
 * delivery.append}, {@code delivery.message}, {@code delivery.publish}, {@code mirror}, {@code
 * node}, {@code partition}, {@code partition.callback}, {@code partition.settings}, {@code record},
 * {@code remote}, {@code remote.service}, {@code role}, {@code runtime}, {@code stream}.
 *
 * <ul>
 *   <li>A pack is durable before its frame is sent, and one client's batches reach a partition in
 *       their order, whatever happens to packs ({@code PackSimulationTest}).
 *   <li>Nothing is acknowledged from a store that the active node cannot read ({@code
 *       StoreTopicFaultsTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.ingest;

import org.jspecify.annotations.NullMarked;
