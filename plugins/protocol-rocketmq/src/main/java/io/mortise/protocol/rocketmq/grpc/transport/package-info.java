// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The gRPC transport over HTTP/2: calls, messages as bytes, deadlines and statuses. It is
 * independent of any service.
 */
@NullMarked
package io.mortise.protocol.rocketmq.grpc.transport;

import org.jspecify.annotations.NullMarked;
