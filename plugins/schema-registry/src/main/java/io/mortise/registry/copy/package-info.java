// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Copies subjects with their ids from another registry, and to and from manifests. */
@NullMarked
package io.mortise.registry.copy;

import org.jspecify.annotations.NullMarked;
