// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Supports TLS and plaintext connections on the same port, as RocketMQ clients expect. */
@NullMarked
package io.mortise.protocol.rocketmq.tls;

import org.jspecify.annotations.NullMarked;
