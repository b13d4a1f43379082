// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Creates spans for the messages that protocols report, and passes them to the running tracing
 * plugin.
 *
 * <p>Imports {@code record}, {@code routing}, {@code runtime}.
 *
 * <ul>
 *   <li>Tracing neither modifies nor delays a message ({@code TracingTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.trace;

import org.jspecify.annotations.NullMarked;
