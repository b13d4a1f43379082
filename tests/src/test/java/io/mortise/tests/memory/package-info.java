// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The memory budget as clients see it: refused state, waiting publishers and small heaps. */
@NullMarked
package io.mortise.tests.memory;

import org.jspecify.annotations.NullMarked;
