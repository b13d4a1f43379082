// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of the plugin. */
@NullMarked
package io.mortise.storage.tiered;

import org.jspecify.annotations.NullMarked;
