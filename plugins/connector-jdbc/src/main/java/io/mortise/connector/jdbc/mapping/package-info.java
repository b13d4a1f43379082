// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Connector settings, and the mapping between records and rows. */
@NullMarked
package io.mortise.connector.jdbc.mapping;

import org.jspecify.annotations.NullMarked;
