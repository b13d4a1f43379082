// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Loads and unloads JDBC drivers: the bundled one, and those that users install as jars. */
@NullMarked
package io.mortise.connector.jdbc.driver;

import org.jspecify.annotations.NullMarked;
