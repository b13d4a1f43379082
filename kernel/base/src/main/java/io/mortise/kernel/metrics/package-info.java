// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Metrics on Micrometer, in Prometheus' text format. Each plugin has a scope of its own, whose
 * figures go when it is stopped. docs/metrics.md lists every one. The statistics of the last hour
 * and the figures of {@code $SYS} are read from them.
 *
 * <p>Imports no other package of the kernel.
 *
 * <ul>
 *   <li>No rate is negative, whichever plugin stops or starts ({@code StatisticsTest}).
 *   <li>Names that clients choose make a bounded number of series ({@code GroupMetricsTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.metrics;

import org.jspecify.annotations.NullMarked;
