// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** TLS on a port that also takes plain connections, as RocketMQ's clients expect it. */
@NullMarked
package io.mortise.protocol.rocketmq.tls;

import org.jspecify.annotations.NullMarked;
