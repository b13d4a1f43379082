// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The stream between a broker node and the active node: ordered requests and responses in both
 * directions.
 *
 * <p>Imports {@code runtime}. Tested by {@code NodeStreamTest}.
 */
@NullMarked
package io.mortise.kernel.stream;

import org.jspecify.annotations.NullMarked;
