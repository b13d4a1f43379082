// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * A deterministic simulation of a broker's topics and logs on one thread, in which a seed
 * determines every event.
 */
@NullMarked
package io.mortise.simulation;

import org.jspecify.annotations.NullMarked;
