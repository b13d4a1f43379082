// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Samples the rates of topics, queues, consumer groups and clients on the active node. Every one
 * has its current rates, and a bounded number have a history and series for Prometheus. The
 * statistics of the last hour and the {@code $SYS} values are derived from the metrics.
 *
 * <p>Imports {@code admin}, {@code metrics}, {@code partition}, {@code queue}, {@code routing},
 * {@code traffic}.
 *
 * <ul>
 *   <li>Rates are never negative, even when plugins stop or start ({@code StatisticsTest}).
 *   <li>Client-chosen names create a bounded number of series ({@code GroupMetricsTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.load;

import org.jspecify.annotations.NullMarked;
