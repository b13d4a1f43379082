// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** RocketMQ's 5.x protocol: the gRPC service {@code apache.rocketmq.v2.MessagingService}. */
@NullMarked
package io.mortise.protocol.rocketmq.grpc;

import org.jspecify.annotations.NullMarked;
