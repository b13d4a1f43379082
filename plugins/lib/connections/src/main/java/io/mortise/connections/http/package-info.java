// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps the request bodies and responses of HTTP listeners within the broker's memory budget. */
@NullMarked
package io.mortise.connections.http;

import org.jspecify.annotations.NullMarked;
