// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Message statistics of channels, queues and the whole plugin, for monitoring. */
@NullMarked
package io.mortise.protocol.amqp.traffic;

import org.jspecify.annotations.NullMarked;
