// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Serves remoting's requests, those of a name server and those of a broker alike. */
@NullMarked
package io.mortise.protocol.rocketmq.handler;

import org.jspecify.annotations.NullMarked;
