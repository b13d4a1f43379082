// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes and decodes MQTT 3.1, 3.1.1 and 5.0 packets.
 *
 * <p>Malformed input is returned as a value ({@link io.mortise.protocol.mqtt.codec.Malformed}),
 * never thrown as an exception. A decoded PUBLISH refers to the received bytes; a caller that needs
 * it after the call must copy it or retain the buffer.
 *
 * <p>netty-codec-mqtt is not used, because it allocates a topic string and header objects for each
 * PUBLISH and accepts malformed input (reserved flags, misplaced and duplicate properties, invalid
 * UTF-8) that a later handler could no longer detect. Tests use it as an oracle by passing
 * generated packets through both codecs.
 */
@NullMarked
package io.mortise.protocol.mqtt.codec;

import org.jspecify.annotations.NullMarked;
