// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Reading and writing of frames (AMQP 0-9-1, 2.3.5). */
@NullMarked
package io.mortise.protocol.amqp.codec.frame;

import org.jspecify.annotations.NullMarked;
