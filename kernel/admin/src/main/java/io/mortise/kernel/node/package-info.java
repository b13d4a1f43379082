// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The contract between a node and its optional services, which are modules that the rest of the
 * kernel does not import.
 *
 * <p>Imports {@code admin}, {@code backup}, {@code config}, {@code delivery}, {@code held}, {@code
 * listener}, {@code metadata}, {@code metrics}, {@code mirror}, {@code partition}, {@code
 * partition.move}, {@code partition.settings}, {@code plugin}, {@code position}, {@code queue},
 * {@code quota}, {@code runtime}, {@code session}, {@code stream}, {@code topic}, {@code traffic}.
 *
 * <ul>
 *   <li>A broker without an optional module serves all protocols, and refuses data that needs the
 *       module ({@code OptionalModulesTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.node;

import org.jspecify.annotations.NullMarked;
