// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * AMQP 0-9-1 on the wire, as RabbitMQ speaks it: bytes to frames, methods and properties and back,
 * and nothing else.
 *
 * <p>The methods themselves are generated ({@code codec.method}). Tables and properties keep the
 * bytes they came as and are read when someone asks. What cannot be read is an {@link
 * io.mortise.protocol.amqp.codec.AmqpException} with the reply code that the peer is told.
 *
 * <p>There is no codec for servers to take over: that of RabbitMQ's Java client blocks on streams
 * and is private, that of Qpid is part of its broker. Tests send each method through RabbitMQ's,
 * both ways.
 */
@NullMarked
package io.mortise.protocol.amqp.codec;

import org.jspecify.annotations.NullMarked;
