// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** RocketMQ's names and messages, and what they are in the log: docs/mapping.md. Pure. */
@NullMarked
package io.mortise.protocol.rocketmq.mapping;

import org.jspecify.annotations.NullMarked;
