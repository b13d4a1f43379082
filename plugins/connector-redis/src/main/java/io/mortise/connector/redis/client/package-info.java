// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The connection to a Redis server, and the classification of its errors. */
@NullMarked
package io.mortise.connector.redis.client;

import org.jspecify.annotations.NullMarked;
