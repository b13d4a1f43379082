// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The parsed form of {@link UserStore.StoredUser#credential}. The text form consists of the parts
 * that are present, in the order of the components and separated by spaces.
 *
 * @param hash the password in an authenticator's own encoding, or an empty string if there is none
 * @param scram the SCRAM keys, at most one set per mechanism
 * @param signingSecret the secret with which the user's clients sign requests, or null. It is never
 *     the password. The broker stores the secret itself rather than a hash, so it must be omitted
 *     from everything that is shown or exported
 */
public record StoredCredential(String hash, List<ScramKeys> scram, @Nullable String signingSecret) {
    /** A credential with which no login is possible. */
    public static final StoredCredential NONE = new StoredCredential("", List.of(), null);

    private static final String SIGNING = "signing-secret$";
    private static final int MAX_SECRET_LENGTH = 256;

    public StoredCredential {
        scram = scram.stream().sorted(Comparator.comparing(ScramKeys::mechanism)).toList();
        if (scram.stream().map(ScramKeys::mechanism).distinct().count() < scram.size()) {
            throw new IllegalArgumentException(
                    "a credential must not have two sets of SCRAM keys for one mechanism");
        }
        if (signingSecret != null
                && (signingSecret.isEmpty() || signingSecret.length() > MAX_SECRET_LENGTH)) {
            throw new IllegalArgumentException(
                    "a signing secret must have 1 to " + MAX_SECRET_LENGTH + " characters");
        }
    }

    /**
     * Parses a credential. Any text is accepted: unknown or malformed parts, including their
     * spaces, become the hash, which its authenticator validates.
     */
    public static StoredCredential parse(String text) {
        StoredCredential parsed = new StoredCredential(text, List.of(), null);
        while (true) {
            StoredCredential further = parsed.withLastPartOfHash();
            if (further == null) {
                return parsed;
            }
            parsed = further;
        }
    }

    /**
     * Returns a copy in which the last word of the hash is parsed as SCRAM keys or a signing
     * secret, or null if it is neither.
     */
    private @Nullable StoredCredential withLastPartOfHash() {
        int space = hash.lastIndexOf(' ');
        String rest = hash.substring(0, Math.max(0, space));
        String part = hash.substring(space + 1);
        try {
            if (part.startsWith(SIGNING)) {
                byte[] secret = Base64.getDecoder().decode(part.substring(SIGNING.length()));
                return new StoredCredential(
                        rest, scram, new String(secret, StandardCharsets.UTF_8));
            }
            ScramKeys keys = ScramKeys.parse(part);
            return keys == null
                    ? null
                    : new StoredCredential(
                            rest,
                            Stream.concat(scram.stream(), Stream.of(keys)).toList(),
                            signingSecret);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** Returns the text form, which {@link #parse} reads. */
    public String text() {
        List<String> parts = new ArrayList<>();
        if (!hash.isEmpty()) {
            parts.add(hash);
        }
        scram.forEach(keys -> parts.add(keys.text()));
        if (signingSecret != null) {
            byte[] bytes = signingSecret.getBytes(StandardCharsets.UTF_8);
            parts.add(SIGNING + Base64.getEncoder().encodeToString(bytes));
        }
        return String.join(" ", parts);
    }

    /** Returns the keys for a mechanism, or null if there are none. */
    public @Nullable ScramKeys keys(ScramMechanism mechanism) {
        return scram.stream().filter(it -> it.mechanism() == mechanism).findFirst().orElse(null);
    }

    /**
     * Returns a copy with the same password and a different signing secret.
     *
     * @param secret the new secret, or null for none
     */
    public StoredCredential withSigningSecret(@Nullable String secret) {
        return new StoredCredential(hash, scram, secret);
    }

    /**
     * Returns a credential with the password of {@code newer}. It keeps this credential's signing
     * secret unless {@code newer} has one.
     */
    public StoredCredential withPasswordOf(StoredCredential newer) {
        return newer.signingSecret == null ? newer.withSigningSecret(signingSecret) : newer;
    }

    /**
     * Returns true if this credential contains every part of {@code earlier}, so that any login
     * with the earlier credential would still succeed.
     */
    public boolean keepsAllOf(StoredCredential earlier) {
        return (earlier.hash.isEmpty() || earlier.hash.equals(hash))
                && scram.containsAll(earlier.scram)
                && (earlier.signingSecret == null || earlier.signingSecret.equals(signingSecret));
    }

    @Override
    public String toString() {
        return "StoredCredential" + scram;
    }
}
