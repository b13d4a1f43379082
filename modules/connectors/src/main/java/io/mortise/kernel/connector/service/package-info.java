// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Adds the connector runtime, its routes and its plugins to a node.
 *
 * <p>Imports {@code admin}, {@code audit}, {@code config}, {@code connector}, {@code
 * connector.convert}, {@code connector.link}, {@code connector.pool}, {@code connector.settings},
 * {@code delivery}, {@code held}, {@code metadata}, {@code metrics}, {@code node}, {@code plugin},
 * {@code runtime}, {@code security}, {@code stream}, {@code topic}.
 */
@NullMarked
package io.mortise.kernel.connector.service;

import org.jspecify.annotations.NullMarked;
