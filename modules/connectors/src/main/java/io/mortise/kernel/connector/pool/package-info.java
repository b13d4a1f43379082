// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the tasks of connectors on other nodes. The active node assigns the tasks and serves their
 * reads and writes over the node stream.
 *
 * <p>Imports {@code connector}, {@code connector.settings}, {@code metadata}, {@code position},
 * {@code runtime} and {@code stream}.
 */
@NullMarked
package io.mortise.kernel.connector.pool;

import org.jspecify.annotations.NullMarked;
