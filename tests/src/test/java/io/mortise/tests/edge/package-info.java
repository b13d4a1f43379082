// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** An edge broker that exchanges records with a cloud broker. */
@NullMarked
package io.mortise.tests.edge;

import org.jspecify.annotations.NullMarked;
