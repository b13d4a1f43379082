// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The source task, which polls tables for new rows and converts them to records. */
@NullMarked
package io.mortise.connector.jdbc.source;

import org.jspecify.annotations.NullMarked;
