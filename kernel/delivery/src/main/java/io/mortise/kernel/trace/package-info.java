// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Makes spans of the messages that protocols tell of, for the tracing plugin that runs.
 *
 * <p>Imports {@code record}, {@code routing}.
 *
 * <ul>
 *   <li>No message is changed, and none waits for a tracer ({@code TracingTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.trace;

import org.jspecify.annotations.NullMarked;
