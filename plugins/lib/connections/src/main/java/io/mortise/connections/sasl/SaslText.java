// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.sasl;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;

import java.nio.charset.StandardCharsets;

/** Text handling shared by SCRAM and OAUTHBEARER messages (RFC 5801, section 4). */
public final class SaslText {
    /** The maximum message size, which is enough for a token with hundreds of groups. */
    static final int MAX_BYTES = 64 << 10;

    private SaslText() {}

    /**
     * Decodes a message. If it is too long, returns an empty string, which is invalid in every
     * mechanism.
     */
    public static String of(byte[] message) {
        return message.length > MAX_BYTES ? "" : new String(message, StandardCharsets.UTF_8);
    }

    /** Unescapes the commas and equals signs in a name. */
    public static String name(String escaped) {
        return escaped.replace("=2C", ",").replace("=3D", "=");
    }

    /** Returns a refusal of the credentials. */
    public static Refusal refusal(String why) {
        return new Refusal(Reason.BAD_CREDENTIALS, why);
    }

    /** Returns the refusal of a message that cannot be parsed. */
    public static Refusal malformed(String what) {
        return refusal(what + " is malformed, or longer than " + MAX_BYTES + " bytes");
    }
}
