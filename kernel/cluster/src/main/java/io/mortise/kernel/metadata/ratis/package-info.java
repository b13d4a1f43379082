// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The metadata log for two or more nodes, based on one Apache Ratis group. Only this package and
 * {@code cluster.ratis} use Ratis.
 *
 * <p>Imports {@code config}, {@code metadata}, {@code runtime}.
 *
 * <ul>
 *   <li>It meets the same contract as the local log ({@code RatisMetadataLogTest}).
 *   <li>A single node can found a group with its existing metadata ({@code RatisCarrierTest},
 *       {@code RatisGroupTest}).
 *   <li>Committed entries survive the loss of any one node, and a node that missed purged entries
 *       receives a snapshot ({@code RatisGroupTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.metadata.ratis;

import org.jspecify.annotations.NullMarked;
