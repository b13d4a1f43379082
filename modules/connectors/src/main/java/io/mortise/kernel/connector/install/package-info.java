// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Installs the drivers and connectors of the catalogue on every node.
 *
 * <p>Imports {@code admin}, {@code metadata}, {@code node}, {@code partition}, {@code plugin},
 * {@code runtime}.
 */
@NullMarked
package io.mortise.kernel.connector.install;

import org.jspecify.annotations.NullMarked;
