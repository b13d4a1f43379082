// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;

import io.mortise.spi.security.PemText;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses verification keys from a JWKS (RFC 7517) or from PEM. */
final class KeyReader {
    private static final Logger LOG = LoggerFactory.getLogger(KeyReader.class);
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (PUBLIC KEY|CERTIFICATE)-----([^-]+)-----END \\1-----");
    private static final String INVALID = "the content is not a valid JWKS or PEM key in UTF-8: ";
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "Ed25519");

    /** The X.509 prefix that precedes the 32 bytes of an Ed25519 key (RFC 8410, 4). */
    private static final byte[] ED25519 = HexFormat.of().parseHex("302a300506032b6570032100");

    private KeyReader() {}

    /**
     * The content of a key set.
     *
     * @param keys the keys that can verify tokens, possibly none
     * @param faults why other keys could not be parsed
     */
    record KeySet(List<TokenKey> keys, List<String> faults) {
        void requireKey() throws IOException {
            if (keys.isEmpty()) {
                throw new IOException(
                        faults.isEmpty()
                                ? "the key set has no key that can verify tokens"
                                : INVALID + faults.getFirst());
            }
        }
    }

    /**
     * Parses a key set. Keys that cannot be parsed are skipped (RFC 7517, 5), because refusing the
     * set would keep withdrawn keys in use.
     *
     * @param local true for a file, which may be empty and may hold symmetric keys; a key that is
     *     served publicly is not secret
     * @throws IOException if the text is not a key set
     */
    static KeySet read(String text, boolean local) throws IOException {
        // Some issuers repeat their keys as PEM in further members of a JWKS.
        boolean isJwks = text.stripLeading().startsWith("{") && text.contains("\"kty\"");
        if (!isJwks && PemText.isWithdrawn(text) && (local || !text.isBlank())) {
            return new KeySet(List.of(), List.of());
        }
        try {
            return !isJwks && text.contains("-----BEGIN ")
                    ? pem(PemText.withoutCommentedBlocks(text))
                    : jwks(text, local);
        } catch (ParseException | IllegalArgumentException malformed) {
            throw new IOException(INVALID + malformed.getMessage(), malformed);
        }
    }

    private static KeySet jwks(String text, boolean secrets) throws ParseException {
        Map<String, Object> set = JSONObjectUtils.parse(text);
        if (set != null && set.containsKey("keys") && set.get("keys") == null) {
            return new KeySet(List.of(), List.of()); // Go encodes an empty slice as null
        }
        if (set == null || !(set.get("keys") instanceof List<?> members)) {
            throw new ParseException("it has no list 'keys'", 0);
        }
        List<TokenKey> keys = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        for (Object member : members) {
            try {
                @SuppressWarnings("unchecked") // the names in a JSON object are strings
                JWK jwk = JWK.parse((Map<String, Object>) member);
                TokenKey key = secrets || !(jwk instanceof OctetSequenceKey) ? key(jwk) : null;
                if (key != null) {
                    keys.add(key);
                }
            } catch (ParseException | RuntimeException malformed) {
                faults.add(String.valueOf(malformed.getMessage()));
            }
        }
        return new KeySet(keys, faults);
    }

    /**
     * Converts a key, or returns null if it cannot verify tokens. A key set may hold keys for other
     * uses.
     */
    private static @Nullable TokenKey key(JWK jwk) {
        if (jwk.getKeyUse() != null && !jwk.getKeyUse().equals(KeyUse.SIGNATURE)) {
            return null;
        }
        String algorithm = jwk.getAlgorithm() == null ? null : jwk.getAlgorithm().getName();
        try {
            return switch (jwk) {
                case OctetSequenceKey secret ->
                        new TokenKey(
                                jwk.getKeyID(),
                                algorithm,
                                TokenKey.of(secret.toByteArray()).verifier());
                case RSAKey rsa -> key(jwk, algorithm, rsa.toPublicKey());
                case ECKey ec -> key(jwk, algorithm, ec.toPublicKey());
                case OctetKeyPair edwards -> key(jwk, algorithm, ed25519(edwards.getDecodedX()));
                default -> null;
            };
        } catch (JOSEException | GeneralSecurityException e) {
            LOG.debug(
                    "Skipping key {}, which cannot be used to verify tokens: {}",
                    jwk.getKeyID(),
                    e.toString());
            return null;
        }
    }

    private static TokenKey key(JWK jwk, @Nullable String algorithm, PublicKey key)
            throws JOSEException {
        return new TokenKey(jwk.getKeyID(), algorithm, TokenKey.verifier(key));
    }

    private static PublicKey ed25519(byte[] key) throws GeneralSecurityException {
        byte[] encoded = new byte[ED25519.length + key.length];
        System.arraycopy(ED25519, 0, encoded, 0, ED25519.length);
        System.arraycopy(key, 0, encoded, ED25519.length, key.length);
        return KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(encoded));
    }

    private static KeySet pem(String text) throws ParseException {
        if (!text.contains("-----END ")) {
            throw new ParseException("it has no END line", 0);
        }
        List<TokenKey> keys = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        Matcher found = PEM.matcher(text);
        while (found.find()) {
            try {
                keys.add(
                        new TokenKey(
                                null,
                                null,
                                TokenKey.verifier(pemKey(found.group(1), found.group(2)))));
            } catch (GeneralSecurityException
                    | JOSEException
                    | IllegalArgumentException malformed) {
                faults.add(String.valueOf(malformed.getMessage()));
            }
        }
        return new KeySet(keys, faults);
    }

    private static PublicKey pemKey(String label, String base64) throws GeneralSecurityException {
        byte[] bytes = Base64.getMimeDecoder().decode(base64);
        return label.equals("CERTIFICATE")
                ? CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(bytes))
                        .getPublicKey()
                : publicKey(new X509EncodedKeySpec(bytes));
    }

    /**
     * Decodes a public key by trying each algorithm. The encoding names the algorithm, but the JDK
     * requires it in advance.
     */
    private static PublicKey publicKey(X509EncodedKeySpec encoded) throws GeneralSecurityException {
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePublic(encoded);
            } catch (InvalidKeySpecException e) {
                LOG.trace("The public key is not an {} key", algorithm, e);
            }
        }
        throw new InvalidKeySpecException(
                "a public key is invalid or does not use one of the algorithms " + ALGORITHMS);
    }
}
