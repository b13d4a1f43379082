// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** RocketMQ's own clients and tools against a whole broker. */
@NullMarked
package io.mortise.tests.rocketmq;

import org.jspecify.annotations.NullMarked;
