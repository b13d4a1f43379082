// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Times many features briefly, each at two sizes and beside the peer that has it. */
@NullMarked
package io.mortise.bench.wide;

import org.jspecify.annotations.NullMarked;
