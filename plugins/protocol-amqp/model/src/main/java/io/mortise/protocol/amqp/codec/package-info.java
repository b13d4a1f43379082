// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The wire format of AMQP 0-9-1 as RabbitMQ implements it: encoding and decoding of frames, methods
 * and properties.
 *
 * <p>The method classes are generated ({@code codec.method}). Tables and properties keep their
 * received bytes and are decoded on demand. Invalid input causes an {@link
 * io.mortise.protocol.amqp.codec.AmqpException} with the reply code for the peer.
 *
 * <p>No existing codec is reusable by a server: the codec of RabbitMQ's Java client is private and
 * blocks on streams, and Qpid's is part of its broker. Tests pass each method through RabbitMQ's
 * codec in both directions.
 */
@NullMarked
package io.mortise.protocol.amqp.codec;

import org.jspecify.annotations.NullMarked;
