// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The Protobuf record format, configured with a descriptor set. */
@NullMarked
package io.mortise.formats.protobuf;

import org.jspecify.annotations.NullMarked;
