// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Hands the console's files to the plugin that speaks HTTP. */
@NullMarked
package io.mortise.admin.console;

import org.jspecify.annotations.NullMarked;
