// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A storage engine on PostgreSQL, as docs/plugins/wrapping-a-library.md describes one. It uses only
 * the SPI and JDBC, and is a sample rather than a product: one connection serves all its logs.
 */
@NullMarked
package io.mortise.tests.outside.postgres;

import org.jspecify.annotations.NullMarked;
