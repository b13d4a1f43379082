// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Handles remoting requests, for both the name server and the broker role. */
@NullMarked
package io.mortise.protocol.rocketmq.handler;

import org.jspecify.annotations.NullMarked;
