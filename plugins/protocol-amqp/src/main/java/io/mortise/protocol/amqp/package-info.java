// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The entry point of the AMQP plugin. */
@NullMarked
package io.mortise.protocol.amqp;

import org.jspecify.annotations.NullMarked;
