// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** What {@code ./mortise package} builds, installed as docs/administration/installing.md says. */
@NullMarked
package io.mortise.tests.packages;

import org.jspecify.annotations.NullMarked;
