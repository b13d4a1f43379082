// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The example module of docs/internals/adding-a-feature.md. */
@NullMarked
package io.mortise.tests.notice;

import org.jspecify.annotations.NullMarked;
