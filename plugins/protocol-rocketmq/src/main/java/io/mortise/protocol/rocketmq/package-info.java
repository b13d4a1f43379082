// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The entry point of the RocketMQ protocol plugin, which wires its components together. */
@NullMarked
package io.mortise.protocol.rocketmq;

import org.jspecify.annotations.NullMarked;
