// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Support for connector tests: an in-process broker and real servers on loopback. */
@NullMarked
package io.mortise.connector.testing;

import org.jspecify.annotations.NullMarked;
