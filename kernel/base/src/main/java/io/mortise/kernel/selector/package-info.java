// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Parses and evaluates conditions on message headers, in the SQL subset of JMS selectors. Performs
 * no I/O.
 *
 * <p>Imports no other package of the kernel.
 *
 * <ul>
 *   <li>Conditions follow JMS semantics, and every malformed selector is rejected ({@code
 *       SelectorTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.selector;

import org.jspecify.annotations.NullMarked;
