// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * POP consumption for gRPC and remoting. The consumers of a group receive a topic's messages
 * individually, and each message is invisible to the others until it is acknowledged or its
 * invisible time expires. A group has one kernel queue for each topic.
 */
@NullMarked
package io.mortise.protocol.rocketmq.pop;

import org.jspecify.annotations.NullMarked;
