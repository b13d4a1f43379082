// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The format, index and caches of logs in an object store. */
@NullMarked
package io.mortise.storage.tiered;

import org.jspecify.annotations.NullMarked;
