// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The file connectors: a sink that writes records as lines, and a source that reads lines. */
@NullMarked
package io.mortise.connector.file;

import org.jspecify.annotations.NullMarked;
