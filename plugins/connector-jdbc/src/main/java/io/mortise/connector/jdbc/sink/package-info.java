// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The sink task, which writes batches of records in database transactions. */
@NullMarked
package io.mortise.connector.jdbc.sink;

import org.jspecify.annotations.NullMarked;
