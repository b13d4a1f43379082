// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of the package. */
@NullMarked
package io.mortise.kernel.ingest;

import org.jspecify.annotations.NullMarked;
