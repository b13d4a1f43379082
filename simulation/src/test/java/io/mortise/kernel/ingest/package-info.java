// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Gives the simulator access to the lanes of a broker node, and to their intake. */
@NullMarked
package io.mortise.kernel.ingest;

import org.jspecify.annotations.NullMarked;
