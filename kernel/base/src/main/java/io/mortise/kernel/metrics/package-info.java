// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Micrometer-based metrics in the Prometheus text format. Each plugin has its own scope, whose
 * meters are removed when the plugin stops. All metrics are listed in docs/metrics.md. The
 * statistics of the last hour and the {@code $SYS} topics are derived from them.
 *
 * <p>Imports no other package of the kernel.
 *
 * <ul>
 *   <li>Rates are never negative, even when plugins stop or start ({@code StatisticsTest}).
 *   <li>Client-chosen names create a bounded number of series ({@code GroupMetricsTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.metrics;

import org.jspecify.annotations.NullMarked;
