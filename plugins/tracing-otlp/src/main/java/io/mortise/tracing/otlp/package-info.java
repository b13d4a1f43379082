// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Exports the broker's spans by OTLP over HTTP. Event loops only sample and queue; a task of the
 * plugin makes OpenTelemetry's spans and sends them.
 */
@NullMarked
package io.mortise.tracing.otlp;

import org.jspecify.annotations.NullMarked;
