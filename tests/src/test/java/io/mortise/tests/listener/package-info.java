// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Listeners as people configure them, with real clients, a real proxy and a real browser. */
@NullMarked
package io.mortise.tests.listener;

import org.jspecify.annotations.NullMarked;
