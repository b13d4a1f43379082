// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The messages of {@code apache.rocketmq.v2} that the broker reads and writes, with their field
 * numbers. Pure. Why there are no generated classes: docs/adr/0059-grpc-without-stubs.md.
 */
@NullMarked
package io.mortise.protocol.rocketmq.grpc.wire;

import org.jspecify.annotations.NullMarked;
