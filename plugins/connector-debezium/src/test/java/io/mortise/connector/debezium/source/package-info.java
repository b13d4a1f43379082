// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Parsing of statements without a database. */
@NullMarked
package io.mortise.connector.debezium.source;

import org.jspecify.annotations.NullMarked;
