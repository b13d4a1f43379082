// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Copies records from topic to topic. */
@NullMarked
package io.mortise.connector.copy;

import org.jspecify.annotations.NullMarked;
