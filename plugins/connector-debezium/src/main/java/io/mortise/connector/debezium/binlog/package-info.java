// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Debezium's tasks for MySQL and MariaDB, with corrections of how they follow table definitions and
 * positions in the binary log. Each driver's class loader has its own copy of this package.
 */
@NullMarked
package io.mortise.connector.debezium.binlog;

import org.jspecify.annotations.NullMarked;
