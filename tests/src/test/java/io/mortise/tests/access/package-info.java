// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A model test of access control. {@code ScenarioGenerator} draws users and rules from a seed,
 * {@code Topology} puts a marked message at each address, each {@code AccessPath} reads and writes
 * as each user, and {@code ReferenceModel} says what must happen.
 */
@NullMarked
package io.mortise.tests.access;

import org.jspecify.annotations.NullMarked;
