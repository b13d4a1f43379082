// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Exports the broker's spans with OTLP over HTTP. Event loops only sample and queue spans; a
 * background task converts them to OpenTelemetry spans and sends them.
 */
@NullMarked
package io.mortise.tracing.otlp;

import org.jspecify.annotations.NullMarked;
