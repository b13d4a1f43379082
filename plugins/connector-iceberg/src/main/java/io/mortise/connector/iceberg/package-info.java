// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** A sink connector that appends records to an Apache Iceberg table. */
@NullMarked
package io.mortise.connector.iceberg;

import org.jspecify.annotations.NullMarked;
