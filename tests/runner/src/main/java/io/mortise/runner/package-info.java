// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Runs the static checks and the tests of a built source tree as parallel processes. Maven would
 * test a module only after the modules that it depends on, which leaves processors idle. See ADR
 * 60.
 */
@NullMarked
package io.mortise.runner;

import org.jspecify.annotations.NullMarked;
