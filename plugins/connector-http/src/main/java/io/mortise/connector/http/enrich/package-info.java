// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The processor that calls a model server for each record. */
@NullMarked
package io.mortise.connector.http.enrich;

import org.jspecify.annotations.NullMarked;
