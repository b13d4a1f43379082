// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What mortise.yaml, users.yaml and the environment say.
 *
 * <p>Imports {@code runtime}, {@code topic}.
 *
 * <ul>
 *   <li>Every mistake is refused with its file, its line and the nearest name ({@code
 *       BrokerConfigTest}).
 *   <li>A variable wins over the file, and its mistakes name it ({@code EnvironmentTest}).
 *   <li>Durations, sizes and paths are read in one way everywhere ({@code QuantityTest}, {@code
 *       ConfigDirectoryTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.config;

import org.jspecify.annotations.NullMarked;
