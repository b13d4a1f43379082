// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Extensions that Debezium loads by name, for columns whose values it would change. Each driver's
 * class loader has its own copy of this package.
 */
@NullMarked
package io.mortise.connector.debezium.columns;

import org.jspecify.annotations.NullMarked;
