// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the parts of an installation that a deployment needs. It reads no configuration and no
 * data of that installation, and leaves the target as it was if it fails ({@code AssemblyTest}).
 */
@NullMarked
package io.mortise.cli.assembly;

import org.jspecify.annotations.NullMarked;
