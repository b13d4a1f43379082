// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Base64;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs webhooks with HMAC-SHA256, as specified by Standard Webhooks 1.0. */
public final class Signature {
    private static final String PREFIX = "whsec_";
    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;

    /**
     * Creates a signer.
     *
     * @param secret plain text, or {@code whsec_} followed by Base64
     * @throws IllegalArgumentException if the secret is empty or its Base64 is invalid
     */
    public Signature(String secret) {
        byte[] bytes =
                secret.startsWith(PREFIX)
                        ? Base64.getDecoder().decode(secret.substring(PREFIX.length()))
                        : secret.getBytes(UTF_8);
        key = new SecretKeySpec(bytes, ALGORITHM);
    }

    /** Returns the value of the {@code webhook-signature} header. */
    public String of(String id, long timestampSeconds, byte[] body) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update((id + "." + timestampSeconds + ".").getBytes(UTF_8));
            return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(body));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the JDK cannot sign with " + ALGORITHM, impossible);
        }
    }
}
