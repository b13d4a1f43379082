// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Storage engines and connectors with one deliberate defect each, and tests that verify that the
 * compatibility kits detect the defects.
 */
@NullMarked
package io.mortise.spi.testing.defects;

import org.jspecify.annotations.NullMarked;
