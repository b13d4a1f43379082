// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What a connection and its channels are at the moment. Everything here lives on the connection's
 * event loop and dies with the connection.
 */
@NullMarked
package io.mortise.protocol.amqp.session;

import org.jspecify.annotations.NullMarked;
