// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

/**
 * A frame that is not a valid packet. The connection must be closed (MQTT 5.0, 4.13.1).
 *
 * @param reason the reason code to send to a 5.0 client
 * @param text describes the error for the Reason String and the log; contains no client input
 *     except numbers
 * @param version the version in which to encode the response; {@link ProtocolVersion#V3_1_1} for a
 *     CONNECT whose version could not be read or is not supported
 */
public record Malformed(ReasonCode reason, String text, ProtocolVersion version)
        implements Decoded {}
