// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The console in headless Chromium, against the packaged broker and real clients. */
@NullMarked
package io.mortise.tests.console;

import org.jspecify.annotations.NullMarked;
