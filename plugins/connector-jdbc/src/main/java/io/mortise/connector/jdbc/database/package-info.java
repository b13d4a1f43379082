// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Database connections, table definitions, stored sink positions and SQL dialects. */
@NullMarked
package io.mortise.connector.jdbc.database;

import org.jspecify.annotations.NullMarked;
