// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Profiles this JVM with JDK Flight Recorder (JFR), which is not loaded before the first recording.
 *
 * <p>Imports {@code runtime}.
 *
 * <ul>
 *   <li>A profile has no environment variables, system properties or JVM arguments, even if another
 *       recording collects them at the same time ({@code ProfileTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.profile;

import org.jspecify.annotations.NullMarked;
