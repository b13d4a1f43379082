// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.sasl;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;

import java.nio.charset.StandardCharsets;

/** What the messages of SCRAM and OAUTHBEARER have in common (RFC 5801, section 4). */
final class SaslText {
    /** Room for a token with hundreds of groups in it. */
    static final int MAX_BYTES = 64 << 10;

    private SaslText() {}

    /** The message as text; empty, which is no message of any mechanism, if it is too long. */
    static String of(byte[] message) {
        return message.length > MAX_BYTES ? "" : new String(message, StandardCharsets.UTF_8);
    }

    /** A name has its commas and equals signs escaped. */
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
