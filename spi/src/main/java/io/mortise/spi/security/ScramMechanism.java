// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The SCRAM mechanisms, which differ in their hash function (RFC 5802, RFC 7677). A minor version
 * may add constants.
 */
public enum ScramMechanism {
    SHA_256(256),
    SHA_512(512);

    private final int bits;

    ScramMechanism(int bits) {
        this.bits = bits;
    }

    /** Returns the SASL name of the mechanism, such as {@code SCRAM-SHA-256}. */
    public String saslName() {
        return "SCRAM-SHA-" + bits;
    }

    /** Returns the length in bytes of a salted password, a key, a proof and a signature. */
    public int keyBytes() {
        return bits / Byte.SIZE;
    }

    /** Returns the JDK's name for the mechanism's HMAC algorithm. */
    String hmacName() {
        return "HmacSHA" + bits;
    }

    byte[] hmac(byte[] key, byte[] message) {
        try {
            Mac mac = Mac.getInstance(hmacName());
            mac.init(new SecretKeySpec(key, hmacName()));
            return mac.doFinal(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK does not provide " + hmacName(), e);
        }
    }

    byte[] hash(byte[] message) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK does not provide SHA-" + bits, e);
        }
    }
}
