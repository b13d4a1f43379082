// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** gRPC over HTTP/2: calls, their messages as bytes, deadlines and statuses. Knows no service. */
@NullMarked
package io.mortise.protocol.rocketmq.grpc.transport;

import org.jspecify.annotations.NullMarked;
