// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes and decodes the {@code apache.rocketmq.v2} messages that the broker uses, by field
 * number. Performs no I/O. docs/internals/protocols.md explains why there are no generated classes.
 */
@NullMarked
package io.mortise.protocol.rocketmq.grpc.wire;

import org.jspecify.annotations.NullMarked;
