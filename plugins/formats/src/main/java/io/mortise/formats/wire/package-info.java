// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Code that the formats share: lossless JSON, and the Confluent schema registry prefix. */
@NullMarked
package io.mortise.formats.wire;

import org.jspecify.annotations.NullMarked;
