// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The hash functions of SCRAM (RFC 5802, RFC 7677). May grow in a minor version. */
public enum ScramMechanism {
    SHA_256(256),
    SHA_512(512);

    private final int bits;

    ScramMechanism(int bits) {
        this.bits = bits;
    }

    /** As SASL names it: {@code SCRAM-SHA-256}. */
    public String saslName() {
        return "SCRAM-SHA-" + bits;
    }

    /** Length of a salted password, a key, a proof and a signature. */
    public int keyBytes() {
        return bits / Byte.SIZE;
    }

    /** The JDK's name of its HMAC. */
    String hmacName() {
        return "HmacSHA" + bits;
    }

    byte[] hmac(byte[] key, byte[] message) {
        try {
            Mac mac = Mac.getInstance(hmacName());
            mac.init(new SecretKeySpec(key, hmacName()));
            return mac.doFinal(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + hmacName(), e);
        }
    }

    byte[] hash(byte[] message) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-" + bits, e);
        }
    }
}
