// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The rules for secrets that the broker's files, its connectors and manifests share. This package
 * reads no secret itself: each caller supplies what its references may reach.
 */
@NullMarked
package io.mortise.secrets;

import org.jspecify.annotations.NullMarked;
