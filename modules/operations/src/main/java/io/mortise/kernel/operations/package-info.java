// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The routes that show and change messages, queues, sessions, clients and consumer groups, and
 * those of the statistics and the profiler. The module stores nothing.
 *
 * <p>Imports {@code admin}, {@code attention}, {@code config}, {@code delivery.append}, {@code
 * delivery.lookup}, {@code delivery.loop}, {@code delivery.message}, {@code held}, {@code
 * listener}, {@code load}, {@code metadata}, {@code metrics}, {@code node}, {@code partition},
 * {@code profile}, {@code queue}, {@code routing}, {@code runtime}, {@code session}, {@code topic},
 * {@code traffic}.
 *
 * <ul>
 *   <li>A user may do only what the rules allow ({@code AdminAccessTest}, {@code
 *       RouteAnswersTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.operations;

import org.jspecify.annotations.NullMarked;
