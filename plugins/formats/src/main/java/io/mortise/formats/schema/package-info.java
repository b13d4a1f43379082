// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The JSON Schema record format. */
@NullMarked
package io.mortise.formats.schema;

import org.jspecify.annotations.NullMarked;
