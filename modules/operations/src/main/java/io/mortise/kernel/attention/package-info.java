// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Decides on the active node what needs an operator's attention: alarms, and the connectors,
 * groups, queues and publishers that do not work. It sends nothing to clients and changes nothing.
 *
 * <p>Imports {@code admin}, {@code delivery.lookup}, {@code delivery.message}, {@code load}, {@code
 * metrics}, {@code node}, {@code queue}, {@code traffic}.
 *
 * <ul>
 *   <li>An incident appears within a minute, and disappears when it is cured ({@code
 *       AttentionTest}).
 *   <li>Client-chosen names create a bounded number of entries and series ({@code
 *       AttentionListTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.attention;

import org.jspecify.annotations.NullMarked;
