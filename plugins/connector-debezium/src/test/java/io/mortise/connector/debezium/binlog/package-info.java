// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of the corrections of Debezium's tasks for MySQL and MariaDB. */
@NullMarked
package io.mortise.connector.debezium.binlog;

import org.jspecify.annotations.NullMarked;
