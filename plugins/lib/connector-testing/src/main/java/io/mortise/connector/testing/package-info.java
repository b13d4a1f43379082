// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** What tests of connectors need: a broker in their own process, and real servers on loopback. */
@NullMarked
package io.mortise.connector.testing;

import org.jspecify.annotations.NullMarked;
