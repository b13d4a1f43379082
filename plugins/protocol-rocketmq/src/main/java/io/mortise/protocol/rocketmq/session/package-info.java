// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Remoting's connections, and what is known of the clients on them for as long as they are
 * connected.
 */
@NullMarked
package io.mortise.protocol.rocketmq.session;

import org.jspecify.annotations.NullMarked;
