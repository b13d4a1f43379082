// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of the Iceberg sink. */
@NullMarked
package io.mortise.connector.iceberg;

import org.jspecify.annotations.NullMarked;
