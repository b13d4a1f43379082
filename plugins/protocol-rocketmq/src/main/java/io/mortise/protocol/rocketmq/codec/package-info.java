// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Remoting's frames, headers and JSON as bytes. Pure. */
@NullMarked
package io.mortise.protocol.rocketmq.codec;

import org.jspecify.annotations.NullMarked;
