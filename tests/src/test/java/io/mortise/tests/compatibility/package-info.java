// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Compares the public interfaces of this build with a stored baseline of the last release. */
@NullMarked
package io.mortise.tests.compatibility;

import org.jspecify.annotations.NullMarked;
