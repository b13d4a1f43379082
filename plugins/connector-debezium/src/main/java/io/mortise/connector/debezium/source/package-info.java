// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Runs Debezium's tasks, and reports changes that the database's log does not contain. */
@NullMarked
package io.mortise.connector.debezium.source;

import org.jspecify.annotations.NullMarked;
