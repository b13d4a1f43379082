// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Metrics, statistics, {@code $SYS} topics, alert rules and dashboards, with the real tools. */
@NullMarked
package io.mortise.tests.monitoring;

import org.jspecify.annotations.NullMarked;
