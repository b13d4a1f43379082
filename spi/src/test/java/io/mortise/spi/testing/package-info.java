// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Test fakes and the contract suites that every implementation of an SPI must pass. They are
 * published as a test JAR, so that plugins in other repositories can run the same suites.
 */
@NullMarked
package io.mortise.spi.testing;

import org.jspecify.annotations.NullMarked;
