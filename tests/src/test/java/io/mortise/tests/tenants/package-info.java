// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tenants with their own users and administrators, through all protocols. */
@NullMarked
package io.mortise.tests.tenants;

import org.jspecify.annotations.NullMarked;
