// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Converts settings, positions and records between Debezium and the broker, without I/O. */
@NullMarked
package io.mortise.connector.debezium.mapping;

import org.jspecify.annotations.NullMarked;
