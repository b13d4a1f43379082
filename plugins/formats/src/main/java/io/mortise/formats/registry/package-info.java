// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Fetches the schemas of records from a Confluent-compatible schema registry. */
@NullMarked
package io.mortise.formats.registry;

import org.jspecify.annotations.NullMarked;
