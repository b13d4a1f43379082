// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The command line. Commands send requests to the broker's control socket, so they need access to
 * the data directory but neither a plugin nor a token.
 */
@NullMarked
package io.mortise.cli;

import org.jspecify.annotations.NullMarked;
