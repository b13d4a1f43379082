// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Converts records to bulk actions. Performs no I/O. */
@NullMarked
package io.mortise.connector.opensearch.mapping;

import org.jspecify.annotations.NullMarked;
