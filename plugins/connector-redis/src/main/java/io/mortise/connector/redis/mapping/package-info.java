// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Converts records to Redis commands, without any I/O. */
@NullMarked
package io.mortise.connector.redis.mapping;

import org.jspecify.annotations.NullMarked;
