// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of manifests that need no broker. */
@NullMarked
package io.mortise.manifest;

import org.jspecify.annotations.NullMarked;
