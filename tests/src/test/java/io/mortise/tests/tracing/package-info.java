// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Trace context through real clients, and the spans that a collector gets. */
@NullMarked
package io.mortise.tests.tracing;

import org.jspecify.annotations.NullMarked;
