// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

/** The result of decoding a frame: a packet, or the reason why the frame is malformed. */
public sealed interface Decoded permits Packet, Malformed {}
