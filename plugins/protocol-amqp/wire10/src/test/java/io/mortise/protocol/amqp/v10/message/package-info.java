// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Tests of the codec and the mapping of AMQP 1.0. */
@NullMarked
package io.mortise.protocol.amqp.v10.message;

import org.jspecify.annotations.NullMarked;
