// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * RocketMQ's 5.x clients by gRPC, POP by either protocol, and the plugin beside a real RocketMQ.
 */
@NullMarked
package io.mortise.tests.rocketmq.grpc;

import org.jspecify.annotations.NullMarked;
