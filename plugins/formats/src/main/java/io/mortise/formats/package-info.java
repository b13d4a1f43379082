// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The record formats that need third-party libraries: Avro, Protobuf and JSON Schema. */
@NullMarked
package io.mortise.formats;

import org.jspecify.annotations.NullMarked;
