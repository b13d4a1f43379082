// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Parses and validates mortise.yaml, users.yaml and the settings in environment variables. Knows
 * the optional features that settings may need.
 *
 * <p>Imports {@code runtime}, {@code topic}.
 *
 * <ul>
 *   <li>Every error is reported with its file, its line and the closest valid name ({@code
 *       BrokerConfigTest}).
 *   <li>A variable overrides the file, and errors in it name the variable ({@code
 *       EnvironmentTest}).
 *   <li>Durations, sizes and paths are parsed the same way everywhere ({@code QuantityTest}, {@code
 *       ConfigDirectoryTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.config;

import org.jspecify.annotations.NullMarked;
