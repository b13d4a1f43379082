// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * POP: the consumers of a group take the messages of a topic one by one, each invisible to the
 * others until it is acknowledged or its time is up. A group has one queue of the kernel for each
 * topic. Serves gRPC and remoting alike.
 */
@NullMarked
package io.mortise.protocol.rocketmq.pop;

import org.jspecify.annotations.NullMarked;
