// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A minimal storage engine that meets the whole storage contract. It is a starting point for new
 * engines and is used to test the compatibility kit. It is not suitable for production, because it
 * forces one file per log and keeps an entry in memory for every batch.
 */
@NullMarked
package io.mortise.spi.testing.reference;

import org.jspecify.annotations.NullMarked;
