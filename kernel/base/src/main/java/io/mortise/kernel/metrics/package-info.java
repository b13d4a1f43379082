// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Micrometer-based metrics in the Prometheus text format. Each plugin has its own scope, whose
 * meters are removed when the plugin stops. All metrics are listed in docs/metrics.md.
 *
 * <p>Imports no other package of the kernel.
 */
@NullMarked
package io.mortise.kernel.metrics;

import org.jspecify.annotations.NullMarked;
