// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Converts JSON to BSON and maps records to document writes. Performs no I/O. */
@NullMarked
package io.mortise.connector.mongodb.mapping;

import org.jspecify.annotations.NullMarked;
