// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The command line. Commands send requests to the broker's control socket, which needs access to
 * the data directory but neither a plugin nor a login, or to the URL of its HTTP API.
 */
@NullMarked
package io.mortise.cli;

import org.jspecify.annotations.NullMarked;
