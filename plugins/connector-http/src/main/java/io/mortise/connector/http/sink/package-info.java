// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The HTTP sink: sends records as webhooks. */
@NullMarked
package io.mortise.connector.http.sink;

import org.jspecify.annotations.NullMarked;
