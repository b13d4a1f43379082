// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.sasl;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;

import java.nio.charset.StandardCharsets;

/** Text handling shared by SCRAM and OAUTHBEARER messages (RFC 5801, section 4). */
final class SaslText {
    /** The maximum message size, which is enough for a token with hundreds of groups. */
    static final int MAX_BYTES = 64 << 10;

    private SaslText() {}

    /**
     * Decodes a message. If it is too long, returns an empty string, which is invalid in every
     * mechanism.
     */
    static String of(byte[] message) {
        return message.length > MAX_BYTES ? "" : new String(message, StandardCharsets.UTF_8);
    }

    /** Unescapes the commas and equals signs in a name. */
    static String name(String escaped) {
        return escaped.replace("=2C", ",").replace("=3D", "=");
    }

    static Refusal refusal(String why) {
        return new Refusal(Reason.BAD_CREDENTIALS, why);
    }

    static Refusal malformed(String what) {
        return refusal(what + " is malformed, or longer than " + MAX_BYTES + " bytes");
    }
}
