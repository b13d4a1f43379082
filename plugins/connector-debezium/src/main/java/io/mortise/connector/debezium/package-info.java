// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Change data capture from databases with an embedded Debezium. */
@NullMarked
package io.mortise.connector.debezium;

import org.jspecify.annotations.NullMarked;
