// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Converts between lines (JSON, CSV or plain text) and record values. Performs no I/O. */
@NullMarked
package io.mortise.connector.file.mapping;

import org.jspecify.annotations.NullMarked;
