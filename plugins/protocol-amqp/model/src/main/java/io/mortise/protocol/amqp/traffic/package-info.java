// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** How many messages go through channels, queues and the plugin: for those who monitor it. */
@NullMarked
package io.mortise.protocol.amqp.traffic;

import org.jspecify.annotations.NullMarked;
