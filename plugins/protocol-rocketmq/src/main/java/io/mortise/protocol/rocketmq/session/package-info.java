// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Remoting connections and the state that is kept for their clients while they are connected. */
@NullMarked
package io.mortise.protocol.rocketmq.session;

import org.jspecify.annotations.NullMarked;
