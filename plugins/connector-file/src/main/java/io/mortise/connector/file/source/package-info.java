// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The file source task: reads lines as they are appended, and tracks a position in each file. */
@NullMarked
package io.mortise.connector.file.source;

import org.jspecify.annotations.NullMarked;
