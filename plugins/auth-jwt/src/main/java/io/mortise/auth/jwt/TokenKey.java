// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jwt.SignedJWT;

import org.jspecify.annotations.Nullable;

import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;

/**
 * A key that verifies token signatures. The key's type determines the accepted algorithms, never
 * the token, so a public key cannot be misused as an HMAC secret.
 *
 * @param id the key's {@code kid}, or null to match every token
 * @param algorithm the only algorithm that the key may be used with, or null
 */
record TokenKey(@Nullable String id, @Nullable String algorithm, JWSVerifier verifier) {
    /**
     * Creates a key from a shared secret.
     *
     * @throws JOSEException if the secret is too short
     */
    static TokenKey of(byte[] secret) throws JOSEException {
        return new TokenKey(null, null, new MACVerifier(secret));
    }

    /**
     * Returns a signature verifier for a public key.
     *
     * @throws JOSEException if the key's type or curve is not supported
     */
    static JWSVerifier verifier(PublicKey key) throws JOSEException {
        return switch (key) {
            case RSAPublicKey rsa -> new RSASSAVerifier(rsa);
            case ECPublicKey ec -> new ECDSAVerifier(ec);
            case EdECPublicKey edwards -> new EdwardsVerifier(edwards);
            default ->
                    throw new JOSEException(
                            "unsupported key type for token signatures: " + key.getAlgorithm());
        };
    }

    static boolean anyVerifies(List<TokenKey> keys, SignedJWT token) {
        return keys.stream().anyMatch(key -> key.verifies(token));
    }

    private boolean verifies(SignedJWT token) {
        JWSHeader header = token.getHeader();
        try {
            return fits(header) && token.verify(verifier);
        } catch (JOSEException _) {
            return false; // this key cannot have produced the signature
        }
    }

    private boolean fits(JWSHeader header) {
        JWSAlgorithm wanted = header.getAlgorithm();
        return verifier.supportedJWSAlgorithms().contains(wanted)
                && (algorithm == null || algorithm.equals(wanted.getName()))
                && (id == null || header.getKeyID() == null || id.equals(header.getKeyID()));
    }
}
