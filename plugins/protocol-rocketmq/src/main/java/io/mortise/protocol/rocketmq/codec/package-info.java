// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Encodes and decodes the frames, headers and JSON of the remoting protocol. Performs no I/O. */
@NullMarked
package io.mortise.protocol.rocketmq.codec;

import org.jspecify.annotations.NullMarked;
