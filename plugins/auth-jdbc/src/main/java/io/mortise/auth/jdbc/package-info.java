// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Authentication against a table of PostgreSQL, MySQL or MariaDB, with the placeholders, columns
 * and hash formats of EMQX's SQL authenticators.
 */
@NullMarked
package io.mortise.auth.jdbc;

import org.jspecify.annotations.NullMarked;
