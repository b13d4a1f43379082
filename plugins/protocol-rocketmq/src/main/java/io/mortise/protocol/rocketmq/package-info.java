// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** RocketMQ's protocols: the plugin's entry, and what wires its parts together. */
@NullMarked
package io.mortise.protocol.rocketmq;

import org.jspecify.annotations.NullMarked;
