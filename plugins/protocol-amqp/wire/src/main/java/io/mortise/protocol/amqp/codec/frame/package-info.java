// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Frames (AMQP 0-9-1, 2.3.5): cut out of a connection's bytes, and written. */
@NullMarked
package io.mortise.protocol.amqp.codec.frame;

import org.jspecify.annotations.NullMarked;
