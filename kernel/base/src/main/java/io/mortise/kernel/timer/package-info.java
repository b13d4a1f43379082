// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A timing wheel that scales from a few timers to millions. Only {@link
 * io.mortise.kernel.timer.TimerService}, which advances a wheel, uses a clock.
 *
 * <p>Imports no other package of the kernel.
 *
 * <ul>
 *   <li>A timer never fires early, and at most 4 ms late ({@code TimerWheelTest}).
 *   <li>Absolute times follow adjustments of the clock, and durations do not ({@code
 *       TimerServiceTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.timer;

import org.jspecify.annotations.NullMarked;
